package io.quorumlb.node.runtime;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.nftables.ListenerBlock;
import io.quorumlb.linux.nftables.ListenerRule;
import io.quorumlb.linux.system.BootTime;
import io.quorumlb.net.TunnelType;
import io.quorumlb.node.core.query.LapsedPrimaries;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.DatapathType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the end of the lease on the kernel datapath, with a {@link ListenerBlock}. It has its own thread and reads
 * the clock itself, so that it does not depend on the node's loop or on a call to the switch.
 */
final class LeaseGuard implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseGuard.class);

    /** A small part of the leader's margin. */
    private static final Duration PERIOD = Duration.ofMillis(200);

    /** Shorter than a lease. */
    private static final Duration IDLE_PERIOD = Duration.ofSeconds(2);

    private final Supplier<NodeState> state;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("lease-guard").unstarted(this::repeat);
    private final SortedSet<String> ports = new TreeSet<>();

    /** Empty until the table of an earlier controller has been looked for and replaced. */
    private Optional<SortedSet<Integer>> blocked = Optional.empty();

    private boolean failing;

    private LeaseGuard(Supplier<NodeState> state) {
        this.state = state;
    }

    /** Starts the guard if the datapath needs one. Its table outlives the controller. */
    static LeaseGuard start(DatapathType datapath, Supplier<NodeState> state) {
        var guard = new LeaseGuard(state);
        if (datapath == DatapathType.SYSTEM) {
            guard.thread.start();
        }
        return guard;
    }

    private void repeat() {
        try {
            while (true) {
                NodeState now = state.get();
                try {
                    reconcile(now);
                    failing = false;
                } catch (LinuxException | RuntimeException failed) {
                    if (!failing) {
                        LOG.warn(
                                "event=lease-guard-failed cannot update the nftables table for single-primary pools: {}",
                                failed.toString());
                    }
                    failing = true;
                }
                Thread.sleep(now.datapath().lease().validUntil().isPresent() ? PERIOD : IDLE_PERIOD);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void reconcile(NodeState now) throws LinuxException {
        // The ports of a switch that no longer responds are those of its last dump.
        now.datapath()
                .snapshot()
                .ifPresent(dump -> dump.ports().keySet().forEach(port -> ports.add(TunnelType.interfaceOf(port))));
        boolean inherited = blocked.isEmpty() && ListenerBlock.isLoaded();
        SortedSet<Integer> before = blocked.orElseGet(TreeSet::new);
        SortedSet<Integer> pools = LapsedPrimaries.of(
                now, new MonotonicTime(BootTime.nanos()), pool -> inherited || before.contains(pool));
        if (!pools.isEmpty()) {
            now.settings().attachments().forEach(attachment -> ports.add(attachment.port()));
            new ListenerBlock(ports, rules(now.cluster().model(), pools)).ensureLoaded();
        } else if (inherited && !now.log().caughtUp()) {
            return;
        } else if (inherited || !before.isEmpty()) {
            ListenerBlock.remove();
        }
        blocked = Optional.of(pools);
    }

    private static List<ListenerRule> rules(Model model, SortedSet<Integer> pools) {
        return pools.stream()
                .flatMap(pool -> model.listenersReaching(pool).stream())
                .map(Listener::vip)
                .distinct()
                .flatMap(vip -> model.listenersOn(vip).stream())
                .map(listener ->
                        new ListenerRule(listener.vip(), listener.traffic(), pools.contains(listener.poolId())))
                .toList();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
