package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.log.ProposalQueue;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.node.core.state.NodeEffect;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A leader whose proposals are slow to commit. */
class ProposalLimitTest {

    private static final int LIMIT = ProposalQueue.GROUP_COMMANDS_MAX;

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver leader = cluster.node(ClusterFixture.N1);

    @Test
    void furtherPoolsWaitUntilEarlierProposalsHaveEnded() {
        leader.muted.add(NodeEffect.Propose.class);
        for (int i = 0; i < LIMIT; i++) {
            addPool(i);
        }
        cluster.until(() -> leader.logged("generation proposed pool=p").size() >= LIMIT, Duration.ofSeconds(5));

        addPool(LIMIT);
        cluster.run(Duration.ofSeconds(3));
        assertEquals(
                0, leader.logged("generation proposed pool=p" + LIMIT + " ").size());

        leader.muted.clear();
        int last = cluster.log.state().model().pool("p" + LIMIT).orElseThrow().id();
        cluster.until(() -> cluster.log.state().generationNumber(last) > 0, Duration.ofSeconds(5));
    }

    private void addPool(int number) {
        String name = "p" + number;
        MemberKey key = MemberKey.parse("10.20.0.2:" + (10_000 + number));
        cluster.log.operator(
                new Command.CreatePool(TestObjects.pool(0, name, HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)));
        cluster.log.operator(
                new Command.CreateMember(name, "p2", new Member(0, 0, 0, "m", key, 1, AdminState.ENABLED)));
        cluster.nodes()
                .forEach(node -> node.answering.addAll(
                        cluster.log.state().model().members().keySet()));
    }
}
