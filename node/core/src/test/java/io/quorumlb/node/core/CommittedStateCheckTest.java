package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.maglev.Digest;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.state.CommittedDigest;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Detection of a node whose committed state differs from the majority's. */
@Tag("slow")
class CommittedStateCheckTest {
    private static final Duration LOOKED = Duration.ofSeconds(8);

    private final SimCluster cluster = SimCluster.converged();

    private List<String> findings(NodeDriver node) {
        return StateFindings.of(node.state(), cluster.now()).stream()
                .filter(finding -> finding.code() == FindingCode.STATE_DIFFERS)
                .map(Condition::text)
                .toList();
    }

    /** One bit of a member's id in a node's memory: no table shows it, as those are made of addresses. */
    private static ClusterState bitFlipped(ClusterState state) {
        Model model = state.model();
        Member member = model.members().find(ClusterFixture.BE1).orElseThrow();
        Member other = member.withIds(member.id() ^ 0x20, member.poolId(), member.segmentId());
        return state.withModel(model.next(
                model.segments(),
                model.pools(),
                model.members().with(ClusterFixture.BE1, other),
                model.listeners(),
                model.loadBalancers()));
    }

    @Test
    void equalStatesReportNothing() {
        cluster.run(Duration.ofMinutes(2));
        for (NodeDriver node : cluster.nodes()) {
            assertEquals(List.of(), findings(node));
            assertTrue(node.state().committed().known().isPresent());
            long digests = node.wanted(NodeEffect.ComputeStateDigest.class).size();
            assertTrue(digests <= 2, () -> "a cluster at rest looks seldom: " + digests);
        }
    }

    @Test
    void aLeaderWhoseStateDiffersStepsDown() {
        NodeDriver leader = cluster.nodes().stream()
                .filter(node -> node.state().leadership() instanceof Leadership.Leading)
                .findFirst()
                .orElseThrow();
        cluster.run(LOOKED);
        assertEquals(List.of(), leader.wanted(NodeEffect.TransferLeadership.class));
        long index = leader.state().committed().known().orElseThrow().index();
        leader.deliver(new NodeEvent.StateDigestComputed(new CommittedDigest(index, new Digest("0".repeat(64)))));
        cluster.run(Duration.ofSeconds(1));
        List<NodeEffect.TransferLeadership> transfers = leader.wanted(NodeEffect.TransferLeadership.class);
        assertEquals(1, transfers.size(), () -> leader.state().committed() + " " + leader.logged(""));
        assertTrue(transfers.getFirst().reason().startsWith("committed state differs"), transfers::toString);
    }

    @Test
    void aFlippedBitIsFoundOnTheNodeThatHasIt() {
        NodeDriver n2 = cluster.node(ClusterFixture.N2);
        long index = n2.state().appliedIndex();
        ClusterState right = n2.state().cluster();
        n2.deliver(new NodeEvent.LogAdvanced(index, bitFlipped(right)));
        cluster.run(LOOKED);
        assertEquals(1, findings(n2).size());
        String message = findings(n2).getFirst();
        assertTrue(message.startsWith("committed state differs from the majority: at Raft index " + index), message);
        assertTrue(n2.report().problems().contains(message), n2.report()::toString);
        assertEquals(1, n2.logged("committed state differs").size());
        assertEquals(List.of(), findings(cluster.node(ClusterFixture.N1)));
        assertEquals(List.of(), findings(cluster.node(ClusterFixture.N3)));

        // The others have looked after the next entry, this one has not yet.
        n2.deliver(new NodeEvent.LogAdvanced(index, right));
        cluster.admin("be2", AdminState.DRAINED);
        cluster.restartControllers(ClusterFixture.N1, ClusterFixture.N3);
        cluster.run(LOOKED);
        assertEquals(List.of(message), findings(n2), "what cannot be compared says nothing");
        assertEquals(List.of(), n2.logged("committed state matches the majority"));
        cluster.run(Duration.ofMinutes(1).plus(LOOKED));
        assertEquals(List.of(), findings(n2));
        assertEquals(1, n2.logged("committed state matches the majority").size());
    }
}
