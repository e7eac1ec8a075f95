package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.node.core.query.RedundancyCheck;
import io.quorumlb.node.core.report.Redundancy;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the redundancy of five voters depends on the links between those that remain. */
@Tag("slow")
class FiveVotersRedundancyTest {
    private final ScriptedCluster cluster = new ScriptedCluster(WorldSettings.measured(5, 5));

    @Test
    void oneLostVoterIsNoRiskUntilALinkBetweenTwoOthersIsCut() {
        SimNode leader = cluster.leader();
        List<SimNode> followers = cluster.followers();
        cluster.world.peerPorts.startChecks();
        cluster.cutLog(followers.get(0));
        cluster.run(10);
        assertEquals(new Redundancy(List.of(), ""), RedundancyCheck.of(leader.state(), leader.now()));

        cluster.world.logLinks.add(new SimNetwork.Impairment(
                (from, to) -> from.equals(followers.get(1).id) && to.equals(followers.get(2).id),
                100,
                Duration.ZERO,
                0));
        cluster.run(10);

        assertEquals(
                Stream.of(leader.id, followers.get(3).id).sorted().toList(),
                RedundancyCheck.of(leader.state(), leader.now()).risks().stream()
                        .map(Redundancy.Risk::node)
                        .toList());
    }
}
