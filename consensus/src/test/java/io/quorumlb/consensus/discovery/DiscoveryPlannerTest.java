package io.quorumlb.consensus.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.DiscoveredMember;
import io.quorumlb.consensus.machine.edit.ClusterPortRule;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.ClusterPorts;
import io.quorumlb.consensus.model.Discovery;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.model.VotingRole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DiscoveryPlannerTest {
    private final DnsPool web = new DnsPool(8080);
    private final DnsPool srv = new DnsPool(0);

    @Test
    void replacementWaitsForTheNewMembersThenDrainsAndDeletes() {
        web.list(1, 2, 3);
        web.down.addAll(List.of(4, 5, 6));
        web.list(4, 5, 6);
        assertEquals(List.of(1, 2, 3), web.serving());
        assertEquals(
                "not draining 10.20.0.1:8080 and 2 more: waiting until 1 of the listed addresses serves",
                web.problem());

        web.down.clear();
        web.settle();
        assertEquals(List.of(4, 5, 6), web.serving());
        assertEquals("", web.problem());
        assertTrue(web.state
                .membersWithConnections(DnsPool.ID)
                .contains(web.member(1).id()));

        web.pass(Duration.ofMinutes(59));
        assertEquals(List.of(1, 2, 3, 4, 5, 6), web.members());
        web.pass(Duration.ofMinutes(1));
        assertEquals(List.of(4, 5, 6), web.members());
    }

    @Test
    void largeRemovalNeedsAnOverrideButDoesNotBlockNewMembers() {
        web.list(1, 2, 3, 4, 5, 6);
        web.list(1, 7);
        assertEquals(List.of(1, 2, 3, 4, 5, 6, 7), web.serving());
        assertTrue(web.problem().contains("'lbctl pool override web --guard disruption'"), web.problem());

        web.apply(new Command.OverrideGuards(
                "web",
                new GuardOverride(new TreeSet<>(List.of(Guard.DISRUPTION)), web.state.generationNumber(DnsPool.ID))));
        web.settle();
        assertEquals(List.of(1, 7), web.serving());
    }

    @Test
    void largeGrowthGoesAsFarAsTheGuardAllowsAndAnOverrideCompletesIt() {
        web.list(1, 2, 3, 4, 5, 6);
        PoolGuards usual = PoolGuards.DEFAULT;
        web.apply(Command.setPoolGuards(
                "web",
                new PoolGuards(usual.massFailure(), 5, usual.panic(), usual.flapping(), Duration.ZERO, Duration.ZERO)));
        web.list(IntStream.rangeClosed(1, 100).toArray());

        assertTrue(web.serving().size() > 6 && web.serving().size() < 100, web.serving()::toString);
        assertTrue(web.problem().contains("'lbctl pool override web --guard disruption'"), web.problem());

        web.apply(new Command.OverrideGuards(
                "web",
                new GuardOverride(new TreeSet<>(List.of(Guard.DISRUPTION)), web.state.generationNumber(DnsPool.ID))));
        web.settle();
        assertEquals(100, web.serving().size());
        assertEquals("", web.problem());
    }

    @Test
    void failureKeepsTheMembersAndCreatesNoRevision() {
        web.list(1, 2);
        long revision = web.state.revision();
        web.fail();
        assertEquals("no response", web.problem());
        web.list(2, 1);

        assertEquals("", web.problem());
        assertEquals(List.of(1, 2), web.serving());
        assertEquals(revision, web.state.revision());
    }

    @Test
    void returningAddressKeepsItsMemberAndAnOperatorsDrain() {
        web.list(1, 2, 3);
        int id = web.member(2).id();
        web.apply(Command.setMemberAdmin("web", DnsPool.name(3), AdminState.DRAINED));
        web.list(1);
        web.list(1, 2, 3);
        web.pass(Duration.ofHours(2));

        assertEquals(id, web.member(2).id());
        assertEquals(List.of(1, 2), web.serving());
        assertEquals(List.of(1, 2, 3), web.members());
    }

    @Test
    void removedMemberIsDeletedEvenAfterAnOperatorsDrain() {
        web.list(1, 2);
        web.list(1);
        web.apply(new Command.DrainMember("web", DnsPool.name(2), OptionalLong.empty()));
        web.settle();
        web.pass(Duration.ofHours(1));

        assertEquals(List.of(1), web.members());
    }

    @Test
    void clusterPortOfANodeIsSkipped() {
        var ports = new ClusterPorts(List.of(8080));
        web.apply(new Command.SetClusterPorts(ports));
        web.apply(new Command.BootstrapCluster(
                List.of(new ClusterNode(new NodeId("n1"), DnsPool.key(2).address(), VotingRole.VOTER, "disk"))));
        // Only the leader knows that the node has a second address.
        web.portRule = new ClusterPortRule(
                ports,
                address -> Optional.of(new NodeId("n1"))
                        .filter(_ -> address.equals(DnsPool.key(3).address())));
        web.list(1, 2, 3, 4);
        assertEquals(List.of(1, 4), web.members());
        assertTrue(web.problem().contains("would reach port 8080 of node n1"), web.problem());
    }

    @Test
    void unusableAddressesAreSkippedUntilTheyBecomeUsable() {
        web.apply(new Command.CreatePool(DnsPool.plain("other")));
        web.apply(DnsPool.createStatic("other", 2));
        web.list(1, 2, 3, 251, 255, 300);
        assertEquals(List.of(1, 3), web.members());
        assertTrue(web.problem().startsWith("skipping 10.20.0.251:8080 and 3 more: "), web.problem());

        web.apply(new Command.DeleteMember("other", "be2"));
        web.settle();
        assertEquals(List.of(1, 2, 3), web.serving());

        web.list(300);
        assertEquals(List.of(1, 2, 3), web.serving());
    }

    @Test
    void staticMembersStayAndTakeThePlaceOfAListedAddress() {
        web.apply(DnsPool.createStatic("web", 1));
        web.list(1, 2);
        assertEquals("", web.problem());
        web.list(2);
        web.pass(Duration.ofHours(2));

        assertEquals(List.of(1, 2), web.serving());
        assertTrue(web.state.model().member(DnsPool.ID, "be1").isPresent());
    }

    @Test
    void linkedPoolFollows() {
        web.apply(new Command.CreatePool(DnsPool.plain("tls").withFollow(Optional.of(new FollowedPool("web", 443)))));
        web.list(1, 2);
        web.list(2, 3);

        assertEquals(List.of(2, 3), web.serving(2));
    }

    @Test
    void srvWeightsAreRelativeAndKeepAnOperatorsCeiling() {
        srv.list(Map.of(1, new DnsTarget(0, 60_000), 2, new DnsTarget(0, 30_000), 3, new DnsTarget(0, 0)));
        assertEquals(
                List.of(100, 50, 1),
                Stream.of(1, 2, 3).map(host -> srv.member(host).weight()).toList());
        srv.apply(Command.setMemberCeiling("web", DnsPool.name(2), 40));

        srv.list(Map.of(1, new DnsTarget(0, 5), 2, new DnsTarget(0, 4), 3, new DnsTarget(0, 0)));
        assertEquals(
                List.of(80, 40), List.of(srv.member(2).weight(), srv.member(2).ceiling()));
    }

    @Test
    void prioritiesFailOverAndBackAlsoWhileDnsIsDown() {
        var backup = new DnsTarget(20, 1);
        srv.list(Map.of(1, new DnsTarget(10, 1), 2, backup, 3, backup, 4, backup, 5, new DnsTarget(30, 1)));
        assertEquals(List.of(1), srv.serving());

        srv.down.add(1);
        srv.fail();
        assertEquals(List.of(2, 3, 4), srv.serving());

        srv.down.clear();
        srv.settle();
        assertEquals(List.of(1), srv.serving());

        srv.apply(Command.setMinEligible("web", 2));
        srv.settle();
        assertEquals(List.of(1, 2, 3, 4), srv.serving());
    }

    @Test
    void planIsRejectedAfterItsPoolHasChanged() {
        web.list(1);
        web.down.add(2);
        web.list(2);
        web.down.clear();
        var removal = new Command.SyncDiscovered(
                DnsPool.ID,
                web.state.revision(),
                web.state.generationNumber(DnsPool.ID),
                List.of(DiscoveredMember.of(web.member(1)).withState(Discovery.State.REMOVED)),
                "",
                0);
        web.apply(new Command.CreatePool(DnsPool.plain("unrelated")));
        assertTrue(web.rejection(removal.withGeneration(0)).contains("has changed"));

        web.apply(removal);
        assertTrue(web.rejection(removal).contains("has changed"));
    }
}
