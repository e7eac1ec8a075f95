package io.quorumlb.ovs.sourcenat.port;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.SourcePortSwitch;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.sourcenat.PortReuse;
import io.quorumlb.ovs.pipeline.sourcenat.ShortZoneFlows;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the use of the source ports once per second, and applies the plan of {@link PortPlanner}. It has a thread of its
 * own, because the copies must not wait for the switch. The settings stay while no controller runs.
 */
public final class SourcePortThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SourcePortThread.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration CLEANING_PERIOD = Duration.ofMillis(50);

    /** The period in which settings that are in use are compared with the switch and with nftables. */
    private static final long AUDIT_PERIOD = TimeUnit.SECONDS.toNanos(5);

    /** A few failures are normal when the switch restarts, which the node's loop reports. */
    private static final int FAILURES_BEFORE_WARNING = 10;

    /**
     * The result of the last sample.
     *
     * @param usage the share of the ports that no new connection can take, at the fullest destination; empty if it is unknown
     * @param shortages those of the last hour
     * @param reuse the settings in the switch, by listener
     * @param failure the reason why the samples or the settings keep failing
     */
    public record Status(
            OptionalDouble usage,
            List<PortShortage> shortages,
            SortedMap<Integer, PortReuse> reuse,
            Optional<String> failure) {}

    private final SourcePortSwitch bridge;
    private final Supplier<Optional<SourceNatRules>> rules;
    private final Supplier<Optional<OpenConnections>> open;
    private final Function<DatapathType, PortSupply> supplies;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("source-ports").unstarted(this::run);
    private final PortPlanner planner = new PortPlanner();
    private final ShortTimeoutCheck shortTimeout = new ShortTimeoutCheck(ConntrackSockets.LOCAL, System.nanoTime());
    private volatile Status status = new Status(OptionalDouble.empty(), List.of(), new TreeMap<>(), Optional.empty());
    private @Nullable NatScope scope;
    private @Nullable Destinations destinations;
    private @Nullable OpeningCounter counter;
    private @Nullable AnchorCleaner cleaner;
    private SortedMap<Integer, PortReuse> applied = new TreeMap<>();

    /** The switch's session for which {@link #applied} is known; empty before the first sample and after a failure. */
    private OptionalLong session = OptionalLong.empty();

    private boolean inherited;
    private long auditAt;
    private int failures;

    private SourcePortThread(
            SourcePortSwitch bridge,
            Supplier<Optional<SourceNatRules>> rules,
            Supplier<Optional<OpenConnections>> open,
            Function<DatapathType, PortSupply> supplies) {
        this.bridge = bridge;
        this.rules = rules;
        this.open = open;
        this.supplies = supplies;
    }

    /**
     * Starts the thread in the caller's network namespace.
     *
     * @param rules supplies the current rules; empty while the node has none
     * @param supplies normally {@link PortSupply#read}
     */
    public static SourcePortThread start(
            SourcePortSwitch bridge,
            Supplier<Optional<SourceNatRules>> rules,
            Supplier<Optional<OpenConnections>> open,
            Function<DatapathType, PortSupply> supplies) {
        var started = new SourcePortThread(bridge, rules, open, supplies);
        started.thread.start();
        return started;
    }

    /** Returns the result of the last sample. Never blocks. */
    public Status status() {
        return status;
    }

    private void run() {
        long sampleAt = System.nanoTime();
        while (!thread.isInterrupted()) {
            try {
                if (System.nanoTime() - sampleAt >= 0) {
                    sampleAt = System.nanoTime() + PERIOD.toNanos();
                    sample();
                    failures = 0;
                }
                clean();
            } catch (DatapathException | LinuxException | RuntimeException failed) {
                onFailure(failed);
            }
            LockSupport.parkNanos(cleaner == null ? sampleAt - System.nanoTime() : CLEANING_PERIOD.toNanos());
        }
        closeCleaner();
    }

    private void sample() throws DatapathException, LinuxException {
        SourceNatRules current = rules.get().orElse(null);
        if (current == null) {
            publish(OptionalDouble.empty(), Optional.empty());
            return;
        }
        boolean changed =
                scope == null || destinations == null || !scope.rules().isSameAs(current);
        if (changed) {
            scope = new NatScope(current);
            destinations = new Destinations(current.intent());
        }
        boolean kernel = current.intent().datapath() == DatapathType.SYSTEM;
        if (kernel && !inherited) {
            applied = bridge.read();
            planner.inherit(applied, System.nanoTime());
            inherited = true;
        }
        SortedMap<Integer, PortReuse> plan = plan(current, Objects.requireNonNull(destinations));
        if (kernel) {
            apply(current.intent(), plan, changed);
        }
        Optional<String> problem = plan.containsValue(PortReuse.SHORT_TIMEOUT)
                ? shortTimeout.problem(current.intent().zones().shortMemberSide(), System.nanoTime())
                : Optional.empty();
        publish(problem.isEmpty() ? OptionalDouble.of(planner.usage()) : OptionalDouble.empty(), problem);
    }

    private SortedMap<Integer, PortReuse> plan(SourceNatRules current, Destinations known) throws DatapathException {
        PortSupply supply = supplies.apply(current.intent().datapath());
        Map<OpenConnections.Key, Long> own = new HashMap<>();
        open.get().map(OpenConnections::counts).orElseGet(TreeMap::new).forEach((key, count) -> {
            if (count.ownLasting() >= PortPlanner.negligibleRate(supply)) {
                own.put(key, count.ownLasting());
            }
        });
        Map<Destination, Long> lasting = known.sum(own);
        if (!Objects.requireNonNull(scope).isActive()) {
            counter = null;
        } else if (counter == null) {
            counter = new OpeningCounter(bridge, System::nanoTime);
        } else {
            counter.sample(PortPlanner.negligibleRate(supply))
                    .ifPresent(interval -> planner.record(
                            supply, interval.from(), System.nanoTime(), known.sum(interval.opened()), lasting));
        }
        return planner.plan(current, known, supply, lasting, System.nanoTime());
    }

    private void apply(SwitchIntent intent, SortedMap<Integer, PortReuse> plan, boolean rulesChanged)
            throws DatapathException, LinuxException {
        if (Collections.frequency(plan.values(), PortReuse.SHORT_TIMEOUT) == plan.size()) {
            closeCleaner();
        } else if (cleaner == null) {
            cleaner = new AnchorCleaner(ConntrackSockets.LOCAL, intent.zones());
        }
        OptionalLong now = OptionalLong.of(bridge.session());
        boolean audit = !plan.isEmpty() && (rulesChanged || System.nanoTime() - auditAt >= 0);
        if (audit || !plan.equals(applied) || !now.equals(session)) {
            bridge.write(intent, plan);
            logChanges(intent, plan);
            applied = plan;
            session = now;
            auditAt = System.nanoTime() + AUDIT_PERIOD;
        }
    }

    private void logChanges(SwitchIntent intent, SortedMap<Integer, PortReuse> plan) {
        for (ServedListener listener : intent.listeners()) {
            PortReuse reuse = plan.get(listener.id());
            if (reuse != applied.get(listener.id())) {
                LOG.info(
                        "event=source-port-reuse listener {} {}: {}",
                        listener.vip(),
                        listener.traffic(),
                        switch (reuse) {
                            case null -> "its members have enough source ports again";
                            case ANCHORS -> "clients that reuse their ports keep their source ports";
                            case RETRY_WITHOUT_TIMESTAMP ->
                                "new connections take the ports of closed ones, and repeated SYNs lose their timestamps";
                            case SHORT_TIMEOUT ->
                                "flows expire after %d s and are not copied"
                                        .formatted(ShortZoneFlows.TIMEOUT.toSeconds());
                        });
            }
        }
    }

    private void clean() throws LinuxException {
        NatScope current = scope;
        if (cleaner != null && current != null) {
            cleaner.step(
                    request -> request.protocol() == Tuple.TCP && applied.containsKey(current.listenerId(request)),
                    System.nanoTime());
        }
    }

    private void onFailure(Exception failed) {
        session = OptionalLong.empty();
        if (failed instanceof LinuxException) {
            closeCleaner();
        }
        if (++failures == FAILURES_BEFORE_WARNING || (failures == 1 && failed instanceof RuntimeException)) {
            LOG.warn("event=source-ports-failed source ports may run out unnoticed: {}", failed.getMessage(), failed);
        }
        publish(
                OptionalDouble.empty(),
                Optional.of(String.valueOf(failed.getMessage())).filter(_ -> failures >= FAILURES_BEFORE_WARNING));
    }

    private void publish(OptionalDouble usage, Optional<String> failure) {
        status = new Status(usage, planner.shortages(), Collections.unmodifiableSortedMap(applied), failure);
    }

    private void closeCleaner() {
        if (cleaner != null) {
            cleaner.close();
            cleaner = null;
        }
    }

    /** Stops the thread. */
    @Override
    public void close() {
        thread.interrupt();
    }
}
