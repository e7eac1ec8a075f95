package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.DeleteMember.Departure;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.VipRouting;
import io.quorumlb.node.core.network.SharedLinkCheck;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.HostRoutes;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.LocalDelivery;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.network.state.SharedLinkView;
import io.quorumlb.node.core.query.GenerationVerification;
import io.quorumlb.node.core.query.GenerationVerifications;
import io.quorumlb.node.core.query.LinkCheck;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.query.VipCheck;
import io.quorumlb.node.core.report.NodeConditions;
import io.quorumlb.node.core.report.NodeHealthEvaluator;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.SwitchPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a node with one shared link decides its tc filters, and what it reports with and without BIRD. */
class SharedLinkTest {
    private static final Attachment LAN = new Attachment("qlbs-lan", "eth0", true);
    private static final IpAddress HOST = IpAddress.parse("192.0.2.11");
    private static final IpAddress ROUTER = IpAddress.parse("192.0.2.1");
    private static final IpAddress GATEWAY = IpAddress.parse("192.0.2.251");
    private static final IpAddress MEMBER = IpAddress.parse("192.0.2.21");
    private static final IpAddress VIP = IpAddress.parse("192.0.2.50");
    private static final IpAddress SECOND = IpAddress.parse("192.0.2.51");
    private static final IpAddress ROUTED = IpAddress.parse("198.51.100.7");

    private final FakeLog log = new FakeLog();
    private final FakeSwitch ovs = new FakeSwitch(List.of(LAN.port()));
    private MonotonicTime now = new MonotonicTime(7_000_000_000L);
    private NodeDriver node = driver(1, false);

    private NodeDriver driver(long incarnation, boolean bgp) {
        SortedMap<IpFamily, IpAddress> nextHops = new TreeMap<>(bgp ? Map.of(IpFamily.IPV4, ROUTER) : Map.of());
        var settings = new NodeSettings(
                        "lb",
                        N1,
                        new TreeSet<>(Set.of(N1)),
                        incarnation,
                        LAN,
                        nextHops,
                        new TreeMap<>(Map.of("lan", LAN)))
                .withBgp(bgp);
        var driver = new NodeDriver(settings, ovs, log, now);
        SortedMap<IpAddress, MacAddress> neighbours =
                new TreeMap<>(Map.of(MEMBER, ClusterFixture.mac(1), ROUTER, ClusterFixture.ROUTER_MAC));
        neighbours.forEach((address, mac) -> driver.hosts.put(address, List.of(mac)));
        driver.network = new NetworkView(
                        new TreeMap<>(
                                Map.of("eth0", new InterfaceAddress(HOST, MacAddress.parse("02:00:00:00:00:11")))),
                        new TreeMap<>(Map.of("eth0", neighbours)))
                .withSharedLinks(
                        new TreeMap<>(Map.of("eth0", new SharedLinkView(new TreeSet<>(), true, "", "", set(HOST)))));
        return driver;
    }

    private static SortedSet<IpAddress> set(IpAddress... addresses) {
        return new TreeSet<>(List.of(addresses));
    }

    private void serve() {
        log.operator(new Command.CreateSegment(new Segment(
                0, "lan", IpPrefix.parse("192.0.2.0/24"), new TreeMap<NodeId, IpAddress>(Map.of(N1, GATEWAY)))));
        log.operator(new Command.CreatePool(TestObjects.pool(0, "web", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)
                .withForwarding(Forwarding.SOURCE_NAT)));
        log.operator(new Command.CreateMember(
                "web", "lan", new Member(0, 0, 0, "m1", new MemberKey(MEMBER, 8080), 1, AdminState.ENABLED)));
        log.operator(listener(VIP));
        log.elect(N1);
        until(() -> service(VIP).state() == ServiceHealth.State.SERVING);
    }

    private void route(Map<String, String> gateways) {
        SortedMap<InterfacePrefix, Optional<IpAddress>> routes = new TreeMap<>();
        gateways.forEach((prefix, gateway) -> routes.put(
                InterfacePrefix.parse(prefix),
                Optional.of(gateway).filter(text -> !text.isEmpty()).map(IpAddress::parse)));
        node.network = node.network.withHostRoutes(new HostRoutes(new TreeMap<>(Map.of("eth0", routes)), false));
    }

    private List<String> clientRoutes() {
        return node.state().datapath().verified().stream()
                .flatMap(intent -> intent.links().routes().stream())
                .map(route -> route.prefix() + " "
                        + route.router().map(MacAddress::toString).orElse("-"))
                .toList();
    }

    @Test
    void repliesFollowTheHostsRoutesAndTheirRouters() {
        serve();
        IpAddress vpn = IpAddress.parse("192.0.2.2");
        node.hosts.put(vpn, List.of(MacAddress.parse("02:00:00:00:02:01")));
        Map<String, String> routes = Map.of(
                "10.8.0.0/16", "192.0.2.2", "10.8.1.0/24", "", "192.0.2.0/24", "", "10.9.0.0/16", GATEWAY.toString());
        route(routes);
        until(() -> clientRoutes().equals(List.of("10.8.0.0/16 02:00:00:00:02:01", "10.8.1.0/24 -")));

        node.hosts.put(vpn, List.of(MacAddress.parse("02:00:00:00:02:02")));
        List<String> moved = List.of("10.8.0.0/16 02:00:00:00:02:02", "10.8.1.0/24 -");
        until(() -> clientRoutes().equals(moved));

        // The restarted controller has not resolved the router.
        node = driver(2, false);
        route(routes);
        until(() -> clientRoutes().equals(moved));

        route(Map.of());
        until(() ->
                node.state().datapath().verified().isPresent() && clientRoutes().isEmpty());
    }

    @Test
    void hostWithAGatewayAddressIsReportedUntilItStops() {
        serve();
        node.hosts.put(GATEWAY, List.of(MacAddress.parse("02:00:00:00:00:11"), MacAddress.parse("02:00:00:00:77:01")));
        until(() -> service(VIP).state() == ServiceHealth.State.DEGRADED);

        String message = "host 02:00:00:00:77:01 also answers for gateway or source address 192.0.2.251";
        assertEquals(List.of(message), service(VIP).reasons());
        assertEquals(
                List.of(Condition.ofNode("n1", FindingCode.ADDRESS_CONFLICT, message)
                        .about(Condition.Kind.ADDRESS, GATEWAY.toString())),
                NodeConditions.of(node.state()));

        node.hosts.remove(GATEWAY);
        run(1);
        until(() -> service(VIP).state() == ServiceHealth.State.SERVING);
    }

    @Test
    void routedVipIsWatchedInsideTheUplinksNetwork() {
        node = driver(1, true);
        route(Map.of("198.51.100.0/24", ""));
        node.hosts.put(ROUTED, List.of(MacAddress.parse("02:00:00:00:77:01")));
        serve();
        log.operator(listener(ROUTED));

        until(() -> service(VIP).reasons().isEmpty()
                && node.state().cluster().model().hasVip(ROUTED)
                && service(ROUTED).reasons().contains("host 02:00:00:00:77:01 also answers for VIP 198.51.100.7"));
    }

    private static Command listener(IpAddress vip) {
        String name = "vip-" + vip.toString().replace('.', '-');
        return new Command.CreateListener("web", TestObjects.listener(0, name, vip, Protocol.TCP, 80, 0));
    }

    private void until(BooleanSupplier condition) {
        MonotonicTime limit = now.plus(Duration.ofSeconds(15));
        do {
            assertFalse(now.reached(limit), () -> node.report().toString());
            now = now.plus(Duration.ofMillis(20));
            node.step(now);
        } while (node.state().cluster().model().listeners().isEmpty() || !condition.getAsBoolean());
    }

    private void run(int seconds) {
        MonotonicTime end = now.plus(Duration.ofSeconds(seconds));
        while (!now.reached(end)) {
            now = now.plus(Duration.ofMillis(20));
            node.step(now);
        }
    }

    private List<String> warnings() {
        return node.wanted(NodeEffect.LogEvent.class).stream()
                .filter(event -> event.severity() == NodeEffect.Severity.WARNING)
                .map(NodeEffect.LogEvent::code)
                .toList();
    }

    private void createPoolAfterStart() {
        serve();
        log.operator(new Command.CreatePool(TestObjects.pool(0, "api", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)
                .withForwarding(Forwarding.SOURCE_NAT)));
        log.operator(new Command.CreateMember(
                "api", "lan", new Member(0, 0, 0, "m1", new MemberKey(MEMBER, 8081), 1, AdminState.ENABLED)));
    }

    @Test
    void healthyInstallLogsNoWarningAndNothingAboutRoutes() {
        createPoolAfterStart();
        run(40);

        assertEquals(
                1, node.logged("new pool has no eligible members yet pool=2").size());
        assertEquals(List.of(), warnings());
        assertEquals(
                List.of(),
                node.logged("").stream()
                        .filter(message -> message.matches("(?i).*(\\broutes?\\b|announc|bgp|bird).*"))
                        .toList());
    }

    @Test
    void newPoolThatStaysEmptyWarnsOnce() {
        node.answering.remove(2);
        createPoolAfterStart();
        run(40);

        assertEquals(List.of("pool-empty"), warnings());
    }

    private ServiceHealth service(IpAddress vip) {
        return ServiceHealthEvaluator.of(node.state(), now).stream()
                .filter(service -> service.listener().vip().equals(vip))
                .findFirst()
                .orElseThrow();
    }

    private GenerationVerification verification() {
        return GenerationVerifications.of(
                node.state(), 1, log.state().generationNumber(1), log.state().revision(), now);
    }

    private SortedSet<IpAddress> redirected() {
        return Objects.requireNonNull(node.network.sharedLinks().get("eth0")).redirected();
    }

    private List<FindingCode> findings() {
        return StateFindings.of(node.state(), now).stream().map(Condition::code).toList();
    }

    private void setHostAddresses(IpAddress... addresses) {
        node.sharedLink("eth0", link -> new SharedLinkView(link.redirected(), true, "", "", set(addresses)));
    }

    @Test
    void nodeWithoutBirdServesAnOwnedVipAndCallsNoAnnouncer() {
        serve();
        run(2);
        assertEquals(set(VIP, GATEWAY), redirected());
        assertTrue(node.state().ready());
        assertTrue(NodeHealthEvaluator.of(node.state(), now).getFirst().serving());
        assertEquals(List.of(), findings());
        assertEquals(List.of(), node.wanted(NodeEffect.Announce.class));
        assertEquals(List.of(), node.wanted(NodeEffect.Withdraw.class));
        assertEquals(List.of(), node.wanted(NodeEffect.JoinGroups.class));

        node.forget();
        run(3);
        assertEquals(List.of(), node.wanted(NodeEffect.RedirectAddresses.class));
    }

    @Test
    void vipCountsOnlyAfterItsFilterIsReadBackAndTheRequestIsRepeated() {
        serve();
        node.forget();
        node.muted.add(NodeEffect.RedirectAddresses.class);
        log.operator(listener(SECOND));
        run(3);
        assertFalse(node.report().announces(SECOND));
        assertTrue(node.report().announces(VIP));
        assertEquals(ServiceHealth.State.DOWN, service(SECOND).state());
        assertEquals(1, SharedLinkCheck.of(node.state()).getFirst().missing());
        assertEquals(3, node.wanted(NodeEffect.RedirectAddresses.class).size());

        assertTrue(verification().missing().getFirst().reason().endsWith("no tc filter on eth0 redirects " + SECOND));

        node.muted.clear();
        until(() -> service(SECOND).state() == ServiceHealth.State.SERVING);
        assertTrue(verification().complete());
    }

    private LocalDelivery local() {
        return node.network.sharedLinks().firstEntry().getValue().local();
    }

    /** Adds a direct pool on the second VIP, whose only member is the node's host. */
    private void serveFromHost() {
        serve();
        log.operator(new Command.CreatePool(TestObjects.pool(0, "edge", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)
                .withForwarding(Forwarding.DIRECT)));
        log.operator(new Command.CreateMember(
                "edge", "lan", new Member(0, 0, 0, "n1", new MemberKey(HOST, 80), 1, AdminState.ENABLED)));
        run(3);
        assertEquals(LocalDelivery.NONE, local());
        log.operator(new Command.CreateListener(
                "edge", ((Command.CreateListener) listener(SECOND)).listener().withName("edge")));
        until(() -> local().vips().equals(set(SECOND)));
    }

    @Test
    void hostHasTheVipOfItsDirectPoolUntilTheListenerGoes() {
        serveFromHost();
        assertEquals(Set.of(MacAddress.parse("02:00:00:00:00:11")), local().senders());
        assertEquals(set(VIP, SECOND, GATEWAY), redirected());

        log.operator(new Command.DeleteListener("edge"));
        until(() -> local().equals(LocalDelivery.NONE));
    }

    /** Returns the input interface and the ports of each rule that sends new connections to the VIP's owner. */
    private List<String> balancedPorts() {
        return local().routing().rules().stream()
                .filter(rule -> rule.table() == VipRouting.Table.BALANCED)
                .flatMap(rule -> rule.ports().map(ports -> (rule.inputInterface() + " " + ports).strip()).stream())
                .toList();
    }

    @Test
    void hostIsAClientOfEachListenerThatItDoesNotServe() {
        ovs.ports.put(ProbeNetwork.INTERFACE, new SwitchPort(99, ProbeNetwork.INTERFACE, new MacAddress(99)));
        serveFromHost();
        log.operator(new Command.CreateListener("web", TestObjects.listener(0, "db", SECOND, Protocol.TCP, 5432, 0)));
        until(() -> balancedPorts().equals(List.of("5432")));

        node.answering.remove(2);
        until(() -> balancedPorts().equals(List.of("lo 80", "5432")));
        node.answering.add(2);
        until(() -> balancedPorts().equals(List.of("5432")));

        log.operator(new Command.CreateMember(
                "edge", "lan", new Member(0, 0, 0, "other", new MemberKey(MEMBER, 80), 1, AdminState.ENABLED)));
        run(5);
        log.operator(new Command.DrainMember("edge", "n1", OptionalLong.empty()));
        until(() -> balancedPorts().equals(List.of("lo 80", "5432")));
        assertEquals(set(SECOND), local().vips());
    }

    @Test
    void repliesFromAVipFallBackToTheNextHop() {
        node = driver(1, true);
        serveFromHost();

        assertEquals(
                List.of(Optional.of(ROUTER)),
                local().routing().routes().stream()
                        .filter(route -> route.table() == VipRouting.Table.FALLBACK)
                        .map(VipRouting.Route::gateway)
                        .toList());
    }

    @Test
    void probeThatOutlivesItsPoolIsNoLocalError() {
        serve();
        int present = log.state().model().members().values().iterator().next().id();

        node.deliver(new NodeEvent.ProbeNotSent(present + 1, 1, "the switch does not return packets"));
        run(1);
        assertEquals(Optional.empty(), node.state().network().sendFailure());

        node.deliver(new NodeEvent.ProbeNotSent(present, 1, "no file descriptor"));
        run(1);
        assertTrue(node.state().network().sendFailure().isPresent());
    }

    @Test
    void restartedControllerLeavesTheHostsVipsAlone() {
        serveFromHost();
        NetworkView host = node.network;

        node = driver(2, false);
        node.network = host;
        log.elect(N1);
        run(5);

        assertEquals(List.of(), node.wanted(NodeEffect.RedirectAddresses.class));
    }

    @Test
    void addressThatTheHostGainsIsReleasedAndReported() {
        serve();
        setHostAddresses(HOST, VIP);
        until(() -> !node.state().ready());
        assertEquals(set(GATEWAY), redirected());
        assertTrue(findings().contains(FindingCode.ADDRESS_ON_HOST));
        assertEquals(1, node.logged("but this host has it on an interface").size());

        setHostAddresses(HOST, GATEWAY);
        until(() -> redirected().equals(set(VIP)));
        run(1);
        assertTrue(node.state().notReadyReason().startsWith(GATEWAY + " is a VIP, gateway or source address"));
        assertEquals(set(), node.report().gateways().servedGateways());

        setHostAddresses(HOST);
        until(() -> service(VIP).state() == ServiceHealth.State.SERVING);
    }

    @Test
    void flushedFiltersAreReportedAndRestoredWithoutALeader() {
        serve();
        log.loseLeader();
        node.muted.add(NodeEffect.RedirectAddresses.class);
        node.sharedLink("eth0", _ -> new SharedLinkView(set(), false, "the filters are missing", "", set(HOST)));
        until(() -> !node.state().ready());
        assertTrue(findings().contains(FindingCode.SHARED_LINK_BROKEN));
        assertEquals(
                "shared interface eth0 is not connected to the switch: the filters are missing",
                node.state().notReadyReason());

        node.muted.clear();
        until(() -> node.state().ready());
        assertEquals(set(VIP, GATEWAY), redirected());
        assertEquals(1, node.logged("are in place again").size());
    }

    @Test
    void restartedControllerRemovesNoFilterBeforeItHasCaughtUp() {
        serve();
        log.loseLeader();
        node = driver(2, false);
        node.sharedLink("eth0", _ -> new SharedLinkView(set(VIP, SECOND, GATEWAY), true, "", "", set(HOST)));
        run(3);
        assertEquals(List.of(), node.wanted(NodeEffect.RedirectAddresses.class));

        log.elect(N1);
        until(() -> redirected().equals(set(VIP, GATEWAY)));
    }

    /** The API rejects this, but a restore or a changed node.yaml can lead to it. */
    @Test
    void natPoolOnASharedLinkIsReportedAndNotAnnounced() {
        node = driver(2, true);
        serve();
        log.operator(listener(ROUTED));
        until(() -> service(ROUTED).state() == ServiceHealth.State.SERVING);

        log.operator(new Command.DeleteListener("vip-192-0-2-50"));
        log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.NAT)));
        run(2);

        assertEquals(ServiceHealth.State.DOWN, service(ROUTED).state());
        assertEquals(
                List.of("pool-not-forwarded"),
                findings().stream().map(FindingCode::code).toList());
    }

    /** A failure at its own address would take an outgoing member out of traffic. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeWithoutAGatewayProbesADeletedMemberOnlyIfItNoLongerServes(boolean outgoing) {
        ovs.ports.put(ProbeNetwork.INTERFACE, new SwitchPort(99, ProbeNetwork.INTERFACE, new MacAddress(99)));
        serve();
        log.operator(new Command.DeleteListener("vip-192-0-2-50"));
        log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.DIRECT)));
        log.operator(new Command.CreateListener("web", TestObjects.listener(0, "www", VIP, Protocol.TCP, 8080, 0)));
        run(30);
        long generation = log.state().generation(1).orElseThrow().number();
        log.operator(new Command.OverrideGuards(
                "web", new GuardOverride(new TreeSet<>(List.of(Guard.DISRUPTION)), generation)));

        log.operator(new Command.Batch(List.of(
                outgoing
                        ? new Command.DeleteMember("web", "m1", Departure.WHEN_REPLACED)
                        : new Command.DeleteMember("web", "m1"),
                new Command.CreateMember(
                        "web", "lan", new Member(0, 0, 0, "m2", new MemberKey(SECOND, 8080), 1, AdminState.ENABLED)))));
        log.operator(new Command.SetSegmentGateways(new Segment(
                0,
                "lan",
                IpPrefix.parse("192.0.2.0/24"),
                new TreeMap<NodeId, IpAddress>(Map.of(ClusterFixture.N2, GATEWAY)))));
        run(3);
        node.forget();
        run(3);

        assertEquals(outgoing, node.probesOf(1).isEmpty());
    }

    @Test
    void birdGetsOnlyTheVipsOutsideSegments() {
        node = driver(2, true);
        serve();
        assertTrue(VipCheck.unannounceable(node.state(), log.state().model(), ROUTED)
                .isEmpty());
        log.operator(listener(ROUTED));
        until(() ->
                node.report().announces(ROUTED) && node.state().announcement().exportsRoutes());
        assertEquals(set(VIP, GATEWAY, ROUTED), redirected());
        node.wanted(NodeEffect.Announce.class).forEach(announce -> assertEquals(set(ROUTED), announce.addresses()));
    }

    @Test
    void vipThatNoNodeCanAnnounceIsRejectedOrElseReported() {
        serve();
        var after = StateMachine.apply(log.state(), listener(ROUTED)).state().model();
        String rejection = LinkCheck.conflict(node.state(), after).orElseThrow().message();
        assertTrue(rejection.contains("no node runs BIRD") && rejection.contains("192.0.2.0/24"), rejection);
        assertTrue(VipCheck.unannounceable(node.state(), after, SECOND).isEmpty());

        log.operator(listener(ROUTED));
        run(2);
        assertTrue(findings().contains(FindingCode.VIP_NEEDS_BGP));
        assertEquals(ServiceHealth.State.DOWN, service(ROUTED).state());
        assertTrue(
                service(ROUTED).reasons().getFirst().contains("runs without BGP"),
                service(ROUTED).reasons().toString());
        assertEquals(ServiceHealth.State.SERVING, service(VIP).state());
        assertEquals(set(VIP, GATEWAY), redirected());
    }
}
