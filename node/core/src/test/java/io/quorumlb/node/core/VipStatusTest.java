package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.OwnedVipCluster.LIMIT;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N1;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N2;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.NodeConditions;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.VipHealth;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeEffect;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The status of services on owned VIPs, and the report of other hosts that answer for them. */
@Tag("slow")
class VipStatusTest {
    private static final MacAddress FOREIGN = MacAddress.parse("02:00:00:00:77:01");

    private final OwnedVipCluster cluster = new OwnedVipCluster();
    private final SimCluster sim = cluster.sim;

    @Test
    void aSuccessorServesWhileTheOwnerIsDeadAndNoLeaderCanMoveIt() {
        sim.log.loseLeader();
        cluster.kill(N3);

        sim.run(Duration.ofSeconds(4));

        ServiceHealth service = cluster.service(N2, OF_N3);
        assertEquals(ServiceHealth.State.DEGRADED, service.state());
        assertTrue(service.reasons().toString().contains("answers provisionally"), service.reasons()::toString);
    }

    @Test
    void withoutATakeoverTheServiceIsDownMeanwhile() {
        sim.log.operator(new Command.SetProvisionalTakeover(false));
        assertEquals(ServiceHealth.State.SERVING, cluster.service(N2, OF_N3).state());
        sim.log.loseLeader();
        cluster.kill(N3);

        sim.run(Duration.ofSeconds(4));

        ServiceHealth down = cluster.service(N2, OF_N3);
        assertEquals(ServiceHealth.State.DOWN, down.state());
        assertEquals(
                List.of("VIP 10.30.0.53: its owner n3 is unreachable, and there is no leader; n2 has provisional"
                        + " takeover turned off; if the other nodes are down, run"
                        + " 'lbctl node serve-alone n2' there"),
                down.reasons());
        assertEquals(ServiceHealth.State.DEGRADED, cluster.service(N2, OF_N1).state());
    }

    @Test
    void serviceIsDegradedWhileOnlyTheOwnersControllerIsDead() {
        sim.node(N3).frozen = true;

        sim.run(Duration.ofSeconds(3));

        ServiceHealth service = cluster.service(N2, OF_N3);
        assertEquals(ServiceHealth.State.DEGRADED, service.state());
        assertTrue(service.reasons().getFirst().endsWith("but the switch still responds"), service::toString);
    }

    @Test
    void serviceIsNotServingUntilTheNewOwnerHasVerifiedIt() {
        sim.node(N3).muted.add(NodeEffect.ChangeSwitch.class);
        sim.log.operator(new Command.AssignVips(List.of(VipAssignment.move(OF_N2, N3)), "test"));

        sim.run(Duration.ofSeconds(1));

        assertEquals(ServiceHealth.State.DEGRADED, cluster.service(N1, OF_N2).state());
        assertFalse(ClusterViews.of(sim.node(N1).state(), sim.now()).converged());
        assertEquals(List.of(), cluster.announcers(OF_N2));
    }

    @Test
    void withdrawnVipKeepsItsOwnerAndIsAnnouncedWhenAMemberReturns() {
        VipOwner owner = cluster.owner(OF_N2);
        sim.log.operator(new Command.SetWhenEmpty(OwnedVipCluster.listener(OF_N2), new EmptyPolicy.Withdraw()));
        sim.answers(OwnedVipCluster.MEMBER, false);
        sim.until(() -> cluster.health(N1, OF_N2).state() == VipHealth.State.WITHDRAWN, LIMIT);
        sim.run(Duration.ofSeconds(4));
        assertFalse(cluster.port(N2).answers(OF_N2));
        assertTrue(cluster.port(N1).answers(OF_N1), "its listener drops packets instead");
        sim.forget();

        sim.answers(OwnedVipCluster.MEMBER, true);
        cluster.awaitAnswered(OF_N2);

        assertEquals(owner, cluster.owner(OF_N2));
        assertEquals(List.of(N2), cluster.announcers(OF_N2));
    }

    @Test
    void foreignHostIsReportedAndNeverObeyed() {
        cluster.resolveMembers(N3);
        VipOwner owner = cluster.owner(OF_N3);
        sim.node(N3).hosts.put(OF_N3, List.of(cluster.mac(N3), cluster.mac(N1), FOREIGN));

        sim.run(Duration.ofSeconds(16));

        String message = "host 02:00:00:00:77:01 also answers for VIP 10.30.0.53";
        assertEquals(List.of(message), cluster.service(N1, OF_N3).reasons());
        assertEquals(
                List.of(Condition.ofNode("n3", FindingCode.VIP_CONFLICT, message)
                        .about(Condition.Kind.ADDRESS, OF_N3.toString())),
                NodeConditions.of(sim.node(N3).state()));
        assertEquals(1, sim.node(N3).logged("another host answers").size());
        assertEquals(owner, cluster.owner(OF_N3));
        assertEquals(List.of(), sim.node(N3).wanted(NodeEffect.ChangeSwitch.class));
        assertEquals(List.of(), cluster.announcers(OF_N3));

        sim.node(N3).hosts.remove(OF_N3);
        sim.until(() -> cluster.service(N1, OF_N3).state() == ServiceHealth.State.SERVING, Duration.ofSeconds(16));
        assertEquals(List.of(N3), cluster.announcers(OF_N3));
    }

    @Test
    void memberThatRespondsIsNamedWithTheRemedy() {
        cluster.resolveMembers(N3);
        sim.node(N3).hosts.put(OF_N3, List.of(ClusterFixture.mac(2)));

        sim.until(() -> !cluster.health(N1, OF_N3).conflicts().isEmpty(), LIMIT);

        String message = cluster.health(N1, OF_N3).conflicts().getFirst().describe();
        assertTrue(message.startsWith("member web/be2 ") && message.contains("arp_ignore=1"), message);
    }

    @Test
    void floodOfForgedResponsesKeepsTheReportSmall() {
        cluster.resolveMembers(N3);
        sim.node(N3)
                .hosts
                .put(
                        OF_N3,
                        IntStream.range(0, 1000)
                                .mapToObj(i -> new MacAddress(FOREIGN.value() + i))
                                .toList());

        sim.run(Duration.ofSeconds(6));

        assertEquals(8, cluster.health(N1, OF_N3).conflicts().size());
    }
}
