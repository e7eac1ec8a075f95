package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.OwnedVipCluster.LIMIT;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N1;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.packet.VipClaim;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The controllers' part in making a stale owner yield, and in probing a silent node's switch. */
@Tag("slow")
class VipYieldTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final OwnedVipCluster cluster = new OwnedVipCluster();
    private final SimCluster sim = cluster.sim;

    private List<VipClaim> claims(IpAddress vip) {
        return sim.nodes().stream()
                .flatMap(node -> node.wanted(NodeEffect.SendFrames.class).stream())
                .flatMap(send -> send.frames().stream())
                .flatMap(frame -> frame instanceof VipClaim claim ? Stream.of(claim) : Stream.empty())
                .filter(claim -> claim.vip().equals(vip))
                .toList();
    }

    /** Executes the learn action of a node's only VIP, as a claim would, and returns the learned flow. */
    private Flow learn(NodeId node) {
        FakeSwitch ovs = sim.node(node).ovs;
        Flow learned = ovs.flows.values().stream()
                .filter(flow -> flow.key().table() != 0)
                .flatMap(flow -> flow.instructions().stream())
                .flatMap(instruction -> instruction instanceof Instruction.ApplyActions(var actions)
                        ? actions.stream()
                        : Stream.empty())
                .flatMap(action -> action instanceof Action.Learn learn ? Stream.of(learn.learned()) : Stream.empty())
                .findFirst()
                .orElseThrow();
        ovs.flows.put(learned.key(), learned);
        sim.node(node).deliver(new NodeEvent.FlowsModified());
        return learned;
    }

    @Test
    void healthyClusterSendsNoClaims() {
        sim.run(Duration.ofSeconds(2));

        assertEquals(List.of(), claims(OF_N1));
        assertEquals(List.of(), claims(OF_N3));
    }

    @Test
    void newOwnerKeepsClaimingFromASilentNodeEvenWithoutALeader() {
        cluster.kill(N3);
        cluster.awaitMovedFrom(OF_N3, N3, LIMIT);
        VipOwner owner = cluster.owner(OF_N3);
        sim.log.loseLeader();
        sim.run(Duration.ofSeconds(12));
        sim.forget();
        // The checks of this cluster's silent links share the ARP budget.
        sim.run(Duration.ofSeconds(6));

        var expected = new VipClaim(cluster.mac(N3), cluster.mac(owner.node()), OF_N3, owner.revision());
        assertEquals(Set.of(expected), Set.copyOf(claims(OF_N3)));
        assertTrue(claims(OF_N3).size() >= 2, () -> claims(OF_N3).toString());
    }

    /** {@code lbctl node remove} forgets the node's MAC address as soon as the new owner answers. */
    @Test
    void newOwnerClaimsFromASilentNodeBeforeItReportsThatItAnswers() {
        sim.node(N3).frozen = true;
        sim.run(SECOND);
        sim.forget();
        // The next round is then half a second away.
        sim.until(() -> !claims(OF_N1).isEmpty(), SECOND.multipliedBy(3));

        cluster.move(OF_N3, N1);

        assertEquals(
                List.of(new VipClaim(
                        cluster.mac(N3),
                        cluster.mac(N1),
                        OF_N3,
                        cluster.owner(OF_N3).revision())),
                claims(OF_N3));
    }

    @Test
    void formerOwnerStopsClaimingBeforeItsSwitchHasChanged() {
        sim.node(N3).frozen = true;
        // While an audit is in flight, the flows of the old ownership stay verified.
        sim.node(N1).muted.add(NodeEffect.ReadSwitch.class);
        sim.forget();
        sim.until(() -> !sim.node(N1).wanted(NodeEffect.ReadSwitch.class).isEmpty(), LIMIT);
        sim.until(() -> !claims(OF_N1).isEmpty(), LIMIT);

        cluster.move(OF_N1, N2);
        sim.forget();
        sim.run(SECOND.multipliedBy(2));

        assertEquals(
                List.of(cluster.mac(N2)),
                claims(OF_N1).stream().map(VipClaim::source).distinct().toList());
    }

    @Test
    void manyClaimsTakeTurnsUntilTheDeadSwitchResponds() {
        sim.log.operator(new Command.UpdatePool("app", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        List<IpAddress> vips = IntStream.range(60, 90)
                .mapToObj(host -> IpAddress.parse("10.30.0." + host))
                .toList();
        cluster.kill(N3);
        cluster.awaitMovedFrom(OF_N3, N3, LIMIT);
        vips.forEach(cluster::addListener);
        cluster.awaitAnswered(vips.getLast());
        sim.log.operator(new Command.AssignVips(
                vips.stream()
                        .filter(vip -> !cluster.owner(vip).node().equals(N1))
                        .map(vip -> VipAssignment.move(vip, N1))
                        .toList(),
                "test"));
        sim.run(SECOND);
        sim.forget();
        sim.run(SECOND.multipliedBy(2));
        assertTrue(vips.stream().mapToLong(vip -> claims(vip).size()).sum() <= 4);

        cluster.healNetwork();
        sim.until(() -> vips.stream().noneMatch(vip -> claims(vip).isEmpty()), SECOND);
    }

    @Test
    void cutOffControllerKeepsTheLearnedFlowUntilItHasTheNewOwner() {
        cluster.isolate(N3);
        cluster.awaitMovedFrom(OF_N3, N3, LIMIT);
        sim.forget();
        cluster.healNetwork();
        // The failover's announcements may have filled the ARP budget for a second.
        sim.run(SECOND.multipliedBy(2));
        assertTrue(
                claims(OF_N3).stream().anyMatch(claim -> claim.destination().equals(cluster.mac(N3))),
                "n3 gossips, but has not verified the new ownership");

        Flow learned = learn(N3);
        sim.run(Duration.ofSeconds(5));
        assertEquals(List.of(), sim.node(N3).wanted(NodeEffect.ChangeSwitch.class));
        assertFalse(cluster.port(N3).answers(OF_N3));

        sim.log.reconnect(N3);
        sim.run(SECOND);
        assertFalse(sim.node(N3).ovs.flows.containsKey(learned.key()));
        assertFalse(cluster.port(N3).answers(OF_N3));
        assertEquals(List.of(), sim.node(N3).logged("another program changed"));
        sim.forget();
        sim.run(SECOND);
        assertEquals(List.of(), claims(OF_N3));
    }

    @Test
    void committedOwnerThatYieldedRespondsAgainOnlyWithANewRevision() {
        VipOwner before = cluster.owner(OF_N3);
        Flow learned = learn(N3);

        sim.until(() -> !sim.node(N3).ovs.flows.containsKey(learned.key()), LIMIT);

        assertTrue(cluster.owner(OF_N3).revision() > before.revision());
        cluster.awaitAnswered(OF_N3);
        assertEquals(N3, cluster.owner(OF_N3).node());
        assertEquals(List.of(), sim.node(N3).logged("another program changed"));
    }

    @Test
    void silentNodeIsProbedOnlyThroughItsSwitch() {
        sim.node(N3).frozen = true;
        sim.run(Duration.ofSeconds(2));

        List<NodeEffect.ProbePeerPath> probes = sim.node(N1).wanted(NodeEffect.ProbePeerPath.class);
        assertEquals(
                Set.of(new NodeEffect.ProbePeerPath(
                        N3,
                        PeerPathProbe.localAddresses(
                                        sim.node(N1).state().settings(),
                                        sim.node(N1).state().network().view())
                                .getOrDefault("p3", OF_N1),
                        IpAddress.parse("10.30.0.253"),
                        Optional.of(new NodeEffect.ProbePeerPath.Echo("p3", cluster.mac(N1), cluster.mac(N3))),
                        Duration.ZERO)),
                probes.stream().map(probe -> probe.withTimeout(Duration.ZERO)).collect(Collectors.toSet()));
        assertEquals(N3, cluster.owner(OF_N3).node());
    }
}
