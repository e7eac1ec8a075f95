package io.quorumlb.node.core.departure;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gossip.state.ReceivedHeartbeat;
import io.quorumlb.node.core.health.ServiceReadiness;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;

/**
 * Tells the other nodes that this controller is about to restart. They then wait longer for it than for a dead one, as long
 * as its switch responds and needs no change.
 */
public final class AnnouncedRestart {
    /** The longest delay of a restart: two heartbeats. */
    public static final Duration LIMIT = Duration.ofSeconds(1);

    private AnnouncedRestart() {}

    public static void onRequested(StepContext step) {
        if (step.service().restartAnnouncedAt().isEmpty()) {
            ServiceReadiness.recordRestart(step);
            step.logEvent(Severity.INFO, "restart-announced", "exiting for a restart; the switch keeps its flows");
        }
    }

    /** Returns true once a peer has the announcement, which it relays to the others. */
    public static boolean isConfirmed(NodeState state, MonotonicTime now) {
        return state.service().restartAnnouncedAt().stream()
                .anyMatch(announcedAt -> state.gossip().peers().values().stream()
                        .flatMap(peer -> peer.latest().stream())
                        .anyMatch(received ->
                                hasRecordSince(received, state.settings().self(), announcedAt, now)));
    }

    /** A heartbeat has the age of each record that its sender holds. */
    private static boolean hasRecordSince(
            ReceivedHeartbeat received, NodeId owner, MonotonicTime time, MonotonicTime now) {
        Duration age = received.heartbeat().peers().get(owner);
        return age != null && age.plus(received.age(now)).compareTo(now.since(time)) <= 0;
    }
}
