package io.quorumlb.ovs.install;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.NetworkChanges;
import io.quorumlb.linux.network.NetworkChanges.Part;
import io.quorumlb.linux.nftables.SlotMarkProbe;
import io.quorumlb.linux.nftables.SlotMarkRule;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.SlotMark;
import io.quorumlb.net.TunnelType;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.slot.SlotMarkFlows;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Keeps the {@link SlotMarkRule} on the ports whose flows need it ({@link SlotMarkFlows}). It reads the rule back and
 * repairs it whenever the kernel reports a change of an ingress chain or of one of its interfaces. The rule outlives the controller,
 * as the flows do. Thread-safe.
 */
public final class KernelSlotMarks implements SlotMarks {

    /** Bounds the cost on a host whose ruleset changes all the time. */
    private static final Duration AUDIT_PAUSE = Duration.ofMillis(100);

    private static final Duration IDLE_WAIT = Duration.ofSeconds(10);
    private static final Duration RETRY = Duration.ofMillis(400);

    /** A single attempt can fail because an interface has just disappeared. */
    private static final int FAILURES_REPORTED = 2;

    private static final MacAddress ANY_MAC = new MacAddress(0x0200_0000_0001L);

    private final SortedSet<String> hostInterfaces;
    private final Observer observer;
    private final Thread auditor =
            Thread.ofPlatform().daemon().name("slot-rule").unstarted(this::watch);

    /** The interfaces of the switch's ports, by number. */
    private final SortedMap<Integer, String> names = new TreeMap<>();

    /** The ports that need the rule, by number. */
    private final SortedMap<Integer, String> marked = new TreeMap<>();

    private boolean dumped;
    private boolean closed;
    private int failures;
    private String error = "";

    /**
     * Receives the results of audits; must not block.
     *
     * @param onRepair called with the difference that was repaired
     * @param onFailure called with the error when the rule cannot be restored; the fingerprint then has no marks
     */
    public record Observer(Consumer<String> onRepair, Consumer<String> onFailure) {}

    /**
     * Creates the reconciler, which changes nothing before the first flow dump.
     *
     * @param hostInterfaces the interfaces through which the switch passes packets to the host
     */
    public KernelSlotMarks(Collection<String> hostInterfaces, Observer observer) {
        this.hostInterfaces = new TreeSet<>(hostInterfaces);
        this.observer = observer;
    }

    /** A missing flow does not end the marking, because the core is about to repair it. */
    @Override
    public synchronized void onFlowDump(SwitchSnapshot snapshot) {
        names.clear();
        snapshot.ports().forEach((name, port) -> names.put(port.number(), TunnelType.interfaceOf(name)));
        boolean changed = mark(names.keySet().stream()
                .filter(port -> snapshot.own().get(SlotMarkFlows.unmarked(port)) != null)
                .toList());
        if (changed || !dumped) {
            dumped = true;
            var _ = reconcile();
        }
    }

    @Override
    public synchronized void beforeInstall(FlowDelta delta) throws DatapathException {
        SortedMap<Integer, String> before = new TreeMap<>(marked);
        if (mark(portsOf(delta.add().stream().map(Flow::key)))) {
            var _ = reconcile();
            if (failures > 0) {
                marked.clear();
                marked.putAll(before);
                throw new DatapathException(
                        DatapathException.Outcome.REFUSED, "cannot mark packets for the slot function: " + error);
            }
        }
    }

    @Override
    public synchronized void afterInstall(FlowDelta delta) {
        if (marked.keySet().removeAll(portsOf(delta.delete().stream()))) {
            var _ = reconcile();
        }
    }

    private static List<Integer> portsOf(Stream<FlowKey> keys) {
        return keys.map(SlotMarkFlows::portOf)
                .filter(Optional::isPresent)
                .map(Optional::orElseThrow)
                .toList();
    }

    /** Returns true if one of the ports was not marked yet. */
    private boolean mark(List<Integer> ports) {
        boolean changed = false;
        for (int port : ports) {
            String name = names.get(port);
            changed |= name != null && !name.equals(marked.put(port, name));
        }
        if (changed && auditor.getState() == Thread.State.NEW) {
            auditor.start();
        }
        return changed;
    }

    /** Returns the difference that it repaired; empty if there was none or the repair failed. */
    private String reconcile() {
        try {
            String drift = "";
            if (marked.isEmpty()) {
                SlotMarkRule.remove();
            } else {
                var rule = new SlotMarkRule(new TreeSet<>(marked.values()), hostInterfaces);
                drift = rule.drift();
                if (!drift.isEmpty()) {
                    rule.load();
                }
            }
            failures = 0;
            return drift;
        } catch (LinuxException failed) {
            error = failed.getMessage();
            if (++failures == FAILURES_REPORTED) {
                observer.onFailure().accept(error);
            }
            return "";
        }
    }

    /** Returns false if the rule could not be read or repaired. */
    private synchronized boolean audit() {
        String repaired = closed ? "" : reconcile();
        if (!repaired.isEmpty()) {
            observer.onRepair().accept(repaired);
        }
        return failures == 0;
    }

    private synchronized List<String> interfaces() {
        return Stream.concat(marked.values().stream(), hostInterfaces.stream()).toList();
    }

    private void watch() {
        try (var changes = new NetworkChanges(List.of(), Set.of(Part.INGRESS_RULES), System::nanoTime)) {
            while (!auditor.isInterrupted()) {
                changes.follow(interfaces());
                boolean changed = !changes.take().isEmpty();
                if (changed && !audit()) {
                    changes.mark(Part.INGRESS_RULES);
                }
                LockSupport.parkNanos(AUDIT_PAUSE.toNanos());
                // Without a subscription, every call reports a change.
                changes.await(changed ? RETRY : IDLE_WAIT);
            }
        }
    }

    @Override
    public Fingerprint measure(Fingerprint fingerprint, List<Tuple> corpus) {
        synchronized (this) {
            if (failures >= FAILURES_REPORTED) {
                return fingerprint.withMarkError(error);
            }
        }
        try {
            List<Integer> marks = SlotMarkProbe.measure(corpus.stream()
                    .map(tuple -> SlotProbe.frame(tuple, ANY_MAC, ANY_MAC))
                    .toList());
            return marks.stream().allMatch(SlotMark::hasMarker)
                    ? fingerprint.withMarks(marks)
                    : fingerprint.withMarkError("this kernel's nftables did not mark the probe packets");
        } catch (LinuxException failed) {
            return fingerprint.withMarkError(
                    failed.getMessage() + "; it needs Linux 5.6 or newer with the modules nf_tables and nft_hash");
        }
    }

    /** Stops the audits and leaves the rule in place. */
    @Override
    public synchronized void close() {
        closed = true;
        auditor.interrupt();
    }
}
