package io.quorumlb.node.core;

import io.quorumlb.node.core.gossip.GossipExchange;
import io.quorumlb.node.core.install.PrimaryLease;
import io.quorumlb.node.core.network.LinkFaults;
import io.quorumlb.node.core.ranking.NodeHistories;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.ranking.SuspectedSwitches;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.takeover.ProbeRounds;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.vip.VipFailover;
import java.util.function.Consumer;

/** The timers that wake a node on time, because a failover, a lease or a write waits for them. */
final class ExactTimers {
    private final MonotonicTime tasksRanAt;
    private MonotonicTime earliest;

    private ExactTimers(MonotonicTime tasksRanAt, MonotonicTime latest) {
        this.tasksRanAt = tasksRanAt;
        this.earliest = latest;
    }

    /**
     * Returns the first timer that the tasks have not seen expire, or the next tick if that is earlier.
     *
     * @param active true if the node is active, which adds its ARP and ND checks and the retries of its proposals
     */
    static MonotonicTime next(StepContext step, MonotonicTime tasksRanAt, MonotonicTime tick, boolean active) {
        var timers = new ExactTimers(tasksRanAt, tick.min(step.gossip().nextHeartbeat()));
        Consumer<MonotonicTime> add = timers::add;
        GossipExchange.timers(step, add);
        PeerPathProbe.timers(step, add);
        SuspectedSwitches.timers(step, add);
        LinkFaults.timers(step, add);
        NodeHistories.timers(step, add);
        VipFailover.timers(step, add);
        PrimaryLease.timers(step, add);
        ProbeRounds.timers(step, add);
        step.gateways().nextCheck().dueAt().ifPresent(add);
        step.gateways().nextAdvertisement().ifPresent(add);
        step.datapath().readAgainAt().ifPresent(add);
        step.probeSchedule().backlog().nextBatch().ifPresent(add);
        if (active) {
            MonotonicTime scan = step.neighbours().nextScan();
            add.accept(
                    scan.reached(step.neighbours().due())
                            ? scan
                            : step.neighbours().due());
            step.proposals().byKey().values().forEach(proposal -> add.accept(proposal.retryAt()));
        }
        return timers.earliest;
    }

    private void add(MonotonicTime time) {
        if (!tasksRanAt.reached(time)) {
            earliest = earliest.min(time);
        }
    }
}
