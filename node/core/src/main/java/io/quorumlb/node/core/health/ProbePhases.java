package io.quorumlb.node.core.health;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.PhasedSchedule;

/** Spreads the regular probes over their interval, with a fixed phase per node and member. */
public final class ProbePhases {
    /** The average number of probes that may start together. */
    public static final int BURST = 50;

    private static final int HEARTBEATS_PER_INTERVAL_MIN = 2;

    private ProbePhases() {}

    /**
     * Returns true if the monitor's probes start with this node's heartbeats, so that they need no step of their own.
     * They keep their exact interval, and the nodes stay staggered because their heartbeats are.
     */
    public static boolean followHeartbeat(Model model, HealthMonitor monitor) {
        long interval = monitor.interval().toMillis();
        long heartbeats = interval / GossipState.PERIOD.toMillis();
        return interval % GossipState.PERIOD.toMillis() == 0
                && heartbeats >= HEARTBEATS_PER_INTERVAL_MIN
                && model.members().size() <= BURST * heartbeats;
    }

    /** Returns the start of the member's first regular probe after now. */
    static MonotonicTime next(StepContext step, Member member, HealthMonitor monitor) {
        String self = step.settings().self().value();
        String name = self + "/" + member.key();
        return followHeartbeat(step.log().cluster().model(), monitor)
                ? PhasedSchedule.nextOnGrid(step.now, name, monitor.interval(), self, GossipState.PERIOD)
                : PhasedSchedule.next(step.now, name, monitor.interval());
    }
}
