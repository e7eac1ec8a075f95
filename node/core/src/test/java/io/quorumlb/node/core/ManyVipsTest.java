package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.install.state.SwitchPhase;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.query.GenerationVerifications;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.pipeline.ComparisonScope;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The work for one VIP does not depend on the number of the others. */
class ManyVipsTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final IpAddress OWNED = IpAddress.parse("10.30.0.60");

    private SimCluster cluster = SimCluster.converged();

    private void create(String name, IpAddress vip, int port) {
        cluster.log.operator(
                new Command.CreateListener("web", TestObjects.listener(0, name, vip, Protocol.TCP, port, 0)));
    }

    private boolean isVerified() {
        return GenerationVerifications.ofRevision(
                        cluster.node(N1).state(), cluster.log.state().revision(), cluster.now())
                .complete();
    }

    private SwitchState datapath() {
        return cluster.node(N2).state().datapath();
    }

    /** Returns the number of flows that a node compares for each of its changes, until the cluster has settled. */
    private List<Integer> comparedFlows(Runnable change) {
        List<Integer> compared = new ArrayList<>();
        NodeDriver node = cluster.node(N2);
        cluster.forget();
        change.run();
        for (int tick = 0; tick < 50; tick++) {
            cluster.tick(Duration.ofMillis(10));
            if (node.wanted(NodeEffect.ChangeSwitch.class).size() > compared.size()) {
                ComparisonScope scope =
                        datapath().comparison().basis().orElseThrow().suspects();
                assertEquals(List.of(), List.copyOf(scope.pools()));
                compared.add(scope.patch().orElseThrow().keys().size());
            }
        }
        assertTrue(isVerified());
        assertEquals(compared.size(), node.wanted(NodeEffect.ReadPools.class).size());
        return compared;
    }

    /** Returns an owner with which the flows of n2 change. */
    private NodeId nextOwner() {
        return cluster.log.state().ownership().owner(OWNED).orElseThrow().node().equals(N2) ? N3 : N2;
    }

    private List<List<Integer>> workBeside(int vips) {
        cluster = SimCluster.converged();
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        for (int number = 1; number <= vips; number++) {
            create("other" + number, new Ipv4Address(0x0a64_0000 + number), 8080);
        }
        cluster.until(this::isVerified, LIMIT);
        cluster.run(Duration.ofSeconds(3));
        return List.of(
                comparedFlows(() -> create("routed", IpAddress.parse("10.99.0.77"), 8080)),
                comparedFlows(() -> create("owned", OWNED, 8080)),
                comparedFlows(() -> cluster.log.operator(
                        new Command.AssignVips(List.of(VipAssignment.move(OWNED, nextOwner())), "test"))),
                comparedFlows(() -> cluster.log.operator(new Command.DeleteListener("routed"))));
    }

    @Tag("slow")
    @Test
    void creatingMovingAndDeletingAVipComparesOnlyItsFlows() {
        List<List<Integer>> work = workBeside(100);

        assertEquals(work, workBeside(1_000));
        assertFalse(work.contains(List.of()), work.toString());
    }

    @Test
    void aChangeGoesBetweenThePartsOfAnAudit() {
        NodeDriver node = cluster.node(N2);
        node.muted.add(NodeEffect.ReadSwitch.class);
        cluster.until(() -> datapath().phase() == SwitchPhase.AUDITING, LIMIT);
        create("second", IpAddress.parse("10.99.0.77"), 81);
        cluster.run(Duration.ofMillis(100));
        assertFalse(isVerified());
        cluster.forget();

        node.deliver(new NodeEvent.SwitchPartlyRead());
        cluster.until(this::isVerified, LIMIT);

        assertEquals(1, node.wanted(NodeEffect.ReadSwitch.class).size(), "the audit continues");
    }

    @Test
    void aVipIsNotVerifiedWhileTheSwitchLacksOneOfItsFlows() {
        SimCluster ahead = cluster.copy();
        ahead.log.operator(new Command.CreateListener(
                "web", TestObjects.listener(0, "second", IpAddress.parse("10.99.0.77"), Protocol.TCP, 81, 0)));
        ahead.run(Duration.ofMillis(200));
        NodeDriver node = cluster.node(N2);
        node.ovs.refusesSilently.add(ahead.node(N2)
                .wanted(NodeEffect.ChangeSwitch.class)
                .getLast()
                .delta()
                .add()
                .getLast()
                .key());

        create("second", IpAddress.parse("10.99.0.77"), 81);
        for (int tick = 0; tick < 100; tick++) {
            cluster.tick(Duration.ofMillis(20));
            assertFalse(isVerified());
        }

        node.ovs.refusesSilently.clear();
        cluster.until(this::isVerified, LIMIT);
    }

    @Test
    void aForeignChangeThatArrivesWithTheReadBackOfAVipIsRepaired() {
        NodeDriver node = cluster.node(N2);
        Flow shared = node.ovs.flows.values().stream()
                .filter(flow -> Cookie.isKind(flow.cookie(), Cookie.Kind.UNKNOWN_PORT))
                .findFirst()
                .orElseThrow();
        node.ovs.flows.remove(shared.key());

        create("second", IpAddress.parse("10.99.0.77"), 81);
        cluster.until(this::isVerified, LIMIT);

        assertEquals(shared, node.ovs.flows.get(shared.key()));
    }

    @Test
    void sharedCookiesOfAnOlderReleaseAreReplacedAtTheStart() {
        assertEquals(List.of(0, 0x63_000a), echoObjects());
        cluster.node(N2)
                .ovs
                .flows
                .replaceAll((key, flow) -> Cookie.isKind(flow.cookie(), Cookie.Kind.ECHO)
                        ? new Flow(key, flow.cookie() & ~Cookie.OBJECT_MASK, flow.instructions())
                        : flow);
        assertEquals(List.of(0), echoObjects());

        cluster.restartControllers(N2);
        cluster.until(() -> echoObjects().equals(List.of(0, 0x63_000a)), LIMIT);
        cluster.run(Duration.ofSeconds(3));
        for (NodeDriver node : cluster.nodes()) {
            assertEquals(0, node.state().datapath().repairs().counts().total());
            assertEquals(
                    List.of(), node.state().datapath().snapshot().orElseThrow().foreign());
        }
    }

    private List<Integer> echoObjects() {
        return cluster.node(N2).ovs.flows.values().stream()
                .filter(flow -> Cookie.isKind(flow.cookie(), Cookie.Kind.ECHO))
                .map(flow -> Cookie.object(flow.cookie()))
                .distinct()
                .sorted()
                .toList();
    }
}
