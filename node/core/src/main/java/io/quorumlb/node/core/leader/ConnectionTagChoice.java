package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import java.time.Duration;

/** Turns the replicated connection table on, on the leader, once every node supports it. */
public final class ConnectionTagChoice {
    private static final int LEVEL = 2;

    /** A proposal that is not applied within this time is repeated. */
    private static final Duration RETRY = Duration.ofMillis(500);

    private ConnectionTagChoice() {}

    public static void tick(StepContext step) {
        ClusterState cluster = step.log.cluster();
        if (cluster.connectionTag().isPresent()
                || cluster.featureLevel() < LEVEL
                || !(step.log.leadership() instanceof Leadership.Leading)
                || !step.log.caughtUp()
                || !step.now.reached(step.leaderTasks.nextTagProposal())) {
            return;
        }
        step.settings.tagProposal().ifPresent(proposal -> {
            step.leaderTasks = step.leaderTasks.withNextTagProposal(step.now.plus(RETRY));
            step.logEvent(
                    Severity.INFO,
                    "connection-table-proposed",
                    "all nodes support the replicated connection table; proposing to turn it on");
            step.emit(new NodeEffect.Propose(proposal));
        });
    }
}
