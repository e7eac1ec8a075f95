package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.monitor.ProbeAddress;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a node probes the members of a direct pool. */
@Tag("slow")
class DirectProbesTest {
    private static final Duration SOON = Duration.ofSeconds(8);
    private static final IpAddress SECOND_VIP = IpAddress.parse("10.99.0.11");

    private final SimCluster cluster = SimCluster.started();
    private final NodeDriver n1 = cluster.node(ClusterFixture.N1);

    /** Converts pool web to a direct pool without a listener. */
    @BeforeEach
    void configure() {
        ClusterFixture.configure(cluster.log);
        cluster.log.operator(new Command.DeleteListener("web-http"));
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.DIRECT)));
        cluster.nodes()
                .forEach(node -> node.ovs.ports.put(
                        ProbeNetwork.INTERFACE, new SwitchPort(99, ProbeNetwork.INTERFACE, new MacAddress(99))));
    }

    private void listen(String name, IpAddress vip) {
        cluster.log.operator(
                new Command.CreateListener("web", TestObjects.listener(0, name, vip, Protocol.TCP, 8080, 0)));
    }

    private void converge() {
        cluster.log.elect(ClusterFixture.N1);
        cluster.until(() -> cluster.verified(ClusterFixture.FOUR_UP, ClusterFixture.N1), SOON);
    }

    private List<ProbeTarget> probes() {
        return n1.wanted(NodeEffect.Probe.class).stream()
                .map(NodeEffect.Probe::target)
                .toList();
    }

    /** Returns the VIPs of each distinct kind of probe that n1 has sent. */
    private Set<List<IpAddress>> probedVips() {
        return probes().stream()
                .map(probe ->
                        probe.vips().stream().map(ProbeTarget.Vip::address).toList())
                .collect(Collectors.toSet());
    }

    private Set<List<IpAddress>> nextProbedVips() {
        cluster.run(Duration.ofMillis(200));
        cluster.forget();
        cluster.run(Duration.ofSeconds(2));
        return probedVips();
    }

    @Test
    void probesFollowTheListenersAndTheMonitor() {
        converge();
        assertEquals(Set.of(List.of()), probedVips());
        listen("first", ClusterFixture.VIP);
        assertEquals(Set.of(List.of(ClusterFixture.VIP)), nextProbedVips());
        ProbeTarget.Vip first = probes().getFirst().vips().getFirst();

        listen("second", SECOND_VIP);
        assertEquals(Set.of(List.of(ClusterFixture.VIP, SECOND_VIP)), nextProbedVips());
        assertEquals(
                8,
                probes().stream()
                        .flatMap(probe -> probe.vips().stream())
                        .map(ProbeTarget.Vip::standIn)
                        .distinct()
                        .count());
        assertTrue(probes().stream().anyMatch(probe -> probe.vips().contains(first)), "a stand-in address is stable");

        cluster.log.operator(new Command.UpdatePool(
                "web", PoolFields.MONITOR.to(ClusterFixture.MONITOR.withAddress(ProbeAddress.MEMBER))));
        assertEquals(Set.of(List.of()), nextProbedVips());
        assertTrue(n1.ovs.flows.values().stream().noneMatch(flow -> Cookie.isKind(flow.cookie(), Cookie.Kind.PROBE)));
    }

    private void unbind(IpAddress vip, int... members) {
        cluster.nodes().forEach(node -> {
            node.unboundVips.clear();
            IntStream.of(members).forEach(member -> node.unboundVips.put(member, Set.of(vip)));
        });
    }

    private List<Integer> eligible() {
        return cluster.log.state().generation(1).stream()
                .flatMap(generation -> generation.eligible().stream())
                .map(TableMember::id)
                .sorted()
                .toList();
    }

    private List<ServiceHealth.State> states() {
        return ServiceHealthEvaluator.of(n1.state(), n1.state().steppedAt()).stream()
                .map(ServiceHealth::state)
                .toList();
    }

    private void addVipThatNoMemberBinds() {
        listen("first", ClusterFixture.VIP);
        converge();
        cluster.until(() -> states().equals(List.of(ServiceHealth.State.SERVING)), Duration.ofSeconds(30));
        unbind(SECOND_VIP, 1, 2, 3, 4);
        listen("second", SECOND_VIP);
        cluster.until(
                () -> {
                    assertFalse(states().stream().skip(1).anyMatch(ServiceHealth.State.SERVING::equals));
                    return n1.state().probes().values().stream()
                            .allMatch(probe -> !probe.vips().failed().isEmpty());
                },
                SOON);
    }

    @Test
    void aNewVipTakesNoMemberFromTheOthersUntilTheMemberHasPassedThere() {
        addVipThatNoMemberBinds();
        long generation = cluster.log.state().generationNumber(1);
        cluster.run(SOON);
        assertEquals(List.of(ServiceHealth.State.SERVING, ServiceHealth.State.DOWN), states());

        unbind(SECOND_VIP, 2, 3, 4);
        cluster.run(SOON);
        assertEquals(List.of(ServiceHealth.State.SERVING, ServiceHealth.State.DEGRADED), states());

        cluster.restartControllers(ClusterFixture.N2, ClusterFixture.N3);
        unbind(SECOND_VIP, 2, 3, 4);
        cluster.run(SOON);
        assertEquals(generation, cluster.log.state().generationNumber(1));

        unbind(SECOND_VIP);
        cluster.until(() -> states().stream().allMatch(ServiceHealth.State.SERVING::equals), Duration.ofSeconds(30));
        cluster.run(Duration.ofSeconds(2));
        unbind(SECOND_VIP, 2);
        cluster.until(() -> eligible().equals(List.of(1, 3, 4)), SOON);
    }

    @Test
    void aMemberFailsAndRecoversWhileANewVipWorksNowhere() {
        addVipThatNoMemberBinds();

        cluster.answers(ClusterFixture.BE1, false);
        cluster.until(() -> eligible().equals(List.of(2, 3, 4)), SOON);
        cluster.answers(ClusterFixture.BE1, true);
        cluster.until(() -> eligible().equals(List.of(1, 2, 3, 4)), SOON);
    }

    @Test
    void aMemberDoesNotJoinWithoutAVipThatOthersServe() {
        listen("first", ClusterFixture.VIP);
        listen("second", SECOND_VIP);
        unbind(SECOND_VIP, 1);
        cluster.log.elect(ClusterFixture.N1);

        cluster.until(() -> !eligible().isEmpty(), SOON);
        cluster.run(SOON);
        assertEquals(List.of(2, 3, 4), eligible());
    }

    @Test
    void aRestartedControllerWritesNoFlowEvenBeforeItKnowsTheNeighbours() {
        listen("first", ClusterFixture.VIP);
        converge();
        assertEquals(Set.of(List.of(ClusterFixture.VIP)), probedVips(), "also before the first generation");
        cluster.run(Duration.ofSeconds(3));

        cluster.restartControllers(ClusterFixture.N2);
        NodeDriver restarted = cluster.node(ClusterFixture.N2);
        restarted.neighbours("p2", SortedMap::clear);
        cluster.run(Duration.ofSeconds(3));
        assertEquals(List.of(), restarted.wanted(NodeEffect.ChangeSwitch.class));
        assertFalse(restarted.probesOf(ClusterFixture.BE1).isEmpty());
    }

    /** Members keep using the previous holder of a gateway address until its announcement arrives. */
    @Test
    void repliesAreRelayedToAPeerThatHoldsItsGatewayItself() {
        listen("first", ClusterFixture.VIP);
        converge();
        long peerGateway =
                Integer.toUnsignedLong(Ipv4Address.parse("10.20.0.252").bits());
        cluster.until(
                () -> n1.ovs.flows.values().stream()
                        .filter(flow -> Cookie.isKind(flow.cookie(), Cookie.Kind.PROBE))
                        .flatMap(flow -> flow.key().match().term(Field.IPV4_DST).stream())
                        .anyMatch(term -> term.value() == peerGateway),
                SOON);
        assertEquals(Map.of(), cluster.log.state().movedGateways());
    }

    @Test
    void nothingIsProbedWhileAFlowOfThePathIsMissing() {
        listen("first", ClusterFixture.VIP);
        converge();
        n1.ovs.refuses = true;
        n1.ovs.flows.keySet().removeIf(key -> key.table() == PipelineTable.PROBE_REPLY.id());
        n1.deliver(new NodeEvent.FlowsModified());
        cluster.run(Duration.ofSeconds(1));
        assertEquals(Set.of(), nextProbedVips());
        n1.ovs.refuses = false;
        cluster.until(() -> !probes().isEmpty(), SOON);
    }

    @Test
    void aNodeWithoutTheProbePortReportsThatAndDoesNotVote() {
        listen("first", ClusterFixture.VIP);
        n1.ovs.ports.remove(ProbeNetwork.INTERFACE);
        converge();
        assertEquals(List.of(), probes());
        cluster.until(() -> !n1.logged("the switch has no port lb-probe").isEmpty(), Duration.ofMinutes(1));
    }

    private void serveTcpAndUdp(Forwarding mode) {
        cluster.log.operator(new Command.SetSlotFunction(SlotFunction.DP_HASH));
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(mode)));
        String tunnel = cluster.log
                .state()
                .model()
                .pool("web")
                .orElseThrow()
                .tunnel()
                .type()
                .port();
        cluster.nodes().forEach(node -> node.ovs.ports.put(tunnel, new SwitchPort(98, tunnel, new MacAddress(98))));
        listen("first", ClusterFixture.VIP);
        cluster.log.operator(new Command.CreateListener(
                "web", TestObjects.listener(0, "dns", ClusterFixture.VIP, Protocol.UDP, 8080, 0)));
        converge();
        cluster.run(Duration.ofSeconds(30));
    }

    @ParameterizedTest
    @CsvSource({"DIRECT, false", "TUNNEL, false", "DIRECT, true", "TUNNEL, true"})
    void aDeletedMemberLosesItsUdpFlowsWhenItFailsAtTheVip(Forwarding mode, boolean restart) {
        serveTcpAndUdp(mode);

        cluster.log.operator(new Command.DeleteMember("web", "be1"));
        cluster.run(Duration.ofSeconds(1));
        if (restart) {
            cluster.restartControllers(ClusterFixture.N2, ClusterFixture.N3);
        }

        assertEquals(Set.of(List.of(ClusterFixture.VIP)), nextProbedVips());
        assertFalse(n1.probesOf(ClusterFixture.BE1).isEmpty());
        assertEquals(List.of(), n1.logged("released"));

        cluster.answers(ClusterFixture.BE1, false);
        cluster.until(() -> !n1.logged("UDP flows of deleted member").isEmpty(), SOON);
    }

    @Test
    void anUnresolvedMemberCanOnlyBeDown() {
        listen("first", ClusterFixture.VIP);
        cluster.nodes()
                .forEach(node -> node.neighbours(
                        "p2",
                        macs -> macs.remove(
                                ClusterFixture.key(ClusterFixture.BE1).address())));
        cluster.log.elect(ClusterFixture.N1);
        cluster.run(Duration.ofSeconds(4));
        assertEquals(
                Optional.empty(), n1.state().probes().find(ClusterFixture.BE1).flatMap(MemberProbe::health));
        cluster.answers(ClusterFixture.BE1, false);
        cluster.run(Duration.ofSeconds(4));
        assertEquals(
                Optional.of(Health.DOWN),
                n1.state().probes().find(ClusterFixture.BE1).flatMap(MemberProbe::health));
    }
}
