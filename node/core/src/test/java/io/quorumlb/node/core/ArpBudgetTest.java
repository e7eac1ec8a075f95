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
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.TokenBucket;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.ArpFrame;
import io.quorumlb.ovs.packet.EchoBurst;
import io.quorumlb.ovs.packet.LinkReading;
import io.quorumlb.ovs.packet.NeighbourEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The ARP and ND frames of a node, against ports and routers that limit or ignore them. */
@Tag("slow")
class ArpBudgetTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration SETTLING = Duration.ofSeconds(12);
    private static final MacAddress HOST = MacAddress.parse("02:00:00:00:77:01");
    private static final MacAddress REPLACED = MacAddress.parse("02:00:00:00:77:02");
    private static final IpAddress ROUTER = IpAddress.parse("10.20.0.1");

    /** The limits of 10 and 15 frames per second, less room for the responses of the kernel and the switch. */
    private static final int IDLE_MAX = 8;

    private static final int PEAK_MAX = 13;

    private final SimCluster sim = SimCluster.started();
    private final OwnedVipCluster cluster = new OwnedVipCluster(sim);
    private final List<IpAddress> members = new ArrayList<>();
    private IpFamily family = IpFamily.IPV4;

    /** Creates segment p2 with one address family, and the pool of {@link OwnedVipCluster}. */
    private void start(IpFamily of, Optional<IpAddress> router) {
        family = of;
        SortedMap<NodeId, IpAddress> gateways = new TreeMap<>();
        for (NodeDriver node : sim.nodes()) {
            gateways.put(node.self, address(251 + gateways.size()));
            if (family == IpFamily.IPV6) {
                node.addAddress("p2", address(10 + gateways.size()));
            }
            router.ifPresent(address -> node.hosts.put(address, List.of(ClusterFixture.ROUTER_MAC)));
        }
        var prefix = new IpPrefix(address(0), family == IpFamily.IPV4 ? 20 : 64);
        sim.log.operator(new Command.CreateSegment(
                new Segment(0, "p2", List.of(new Segment.Network(prefix, gateways).withRouter(router)))));
        sim.log.operator(
                new Command.CreatePool(TestObjects.pool(0, "app", HashAlgoVersion.V2, 4096, ClusterFixture.MONITOR)));
        sim.log.operator(new Command.UpdatePool("app", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        sim.log.elect(N1);
        sim.run(SECOND.multipliedBy(2));
    }

    private void start(IpFamily of) {
        family = of;
        start(of, Optional.of(address(1)));
    }

    private IpAddress address(int host) {
        return IpAddress.parse(
                family == IpFamily.IPV4
                        ? "10.20.%d.%d".formatted(host / 256, host % 256)
                        : "fd00:20::%x".formatted(host));
    }

    private void addMembers(int count, Optional<MacAddress> host) {
        for (int id = 1; id <= count; id++) {
            IpAddress address = address(256 + id);
            members.add(address);
            host.ifPresent(mac -> sim.nodes().forEach(node -> node.hosts.put(address, List.of(mac))));
            sim.answers(id, host.isPresent());
            sim.log.operator(new Command.CreateMember(
                    "app", "p2", new Member(0, 0, 0, "m" + id, new MemberKey(address, 80), 1, AdminState.ENABLED)));
        }
    }

    /** Adds VIPs that n3 owns. */
    private List<IpAddress> addVips(int count) {
        List<IpAddress> vips =
                IntStream.range(50, 50 + count).mapToObj(this::address).toList();
        vips.forEach(cluster::addListener);
        cluster.awaitAnswered(vips.getLast());
        assign(vips, N3);
        sim.run(SETTLING.multipliedBy(2));
        return vips;
    }

    private void assign(List<IpAddress> vips, NodeId node) {
        sim.log.operator(new Command.AssignVips(
                vips.stream()
                        .filter(vip -> !cluster.owner(vip).node().equals(node))
                        .map(vip -> VipAssignment.move(vip, node))
                        .toList(),
                "test"));
    }

    private boolean allUse(MacAddress mac, List<IpAddress> addresses) {
        return sim.nodes().stream()
                .allMatch(node -> addresses.stream()
                        .allMatch(address ->
                                node.state().neighbours().mac("p2", address).equals(Optional.of(mac))));
    }

    private void assertPeak(int limit, ArpPort port) {
        assertTrue(port.peak(family) > 0 && port.peak(family) <= limit, "frames per second: " + port.peak(family));
    }

    @ParameterizedTest
    @EnumSource
    void membersAreAddedPolledAndLostWithinTheLimit(IpFamily of) {
        start(of);
        addMembers(18, Optional.of(HOST));
        var adding = new ArpPort(sim).until(() -> allUse(HOST, members), SECOND.multipliedBy(4));
        assertPeak(PEAK_MAX, adding.run(SECOND.multipliedBy(3)));
        assertPeak(IDLE_MAX, new ArpPort(sim).run(SETTLING));

        for (int id = 1; id <= members.size(); id++) {
            sim.silent(id, true);
        }
        sim.nodes().forEach(node -> members.forEach(node.hosts::remove));
        assertPeak(PEAK_MAX, new ArpPort(sim).run(SETTLING));
        assertPeak(IDLE_MAX, new ArpPort(sim).run(SETTLING));
    }

    @Test
    void thousandMembersAreResolvedAtOnceAndThenStayWithinTheLimit() {
        start(IpFamily.IPV4);
        addMembers(1000, Optional.of(HOST));
        sim.until(() -> allUse(HOST, members), SECOND.multipliedBy(2));
        sim.run(SECOND.multipliedBy(2));
        assertPeak(IDLE_MAX, new ArpPort(sim).run(SECOND.multipliedBy(5)));

        replaceMac(List.of(members.get(700)));
    }

    /** The probes of those members time out from now on. */
    private void replaceMac(List<IpAddress> addresses) {
        for (IpAddress address : addresses) {
            sim.nodes().forEach(node -> node.hosts.put(address, List.of(REPLACED)));
            sim.silent(members.indexOf(address) + 1, true);
        }
        assertPeak(PEAK_MAX, new ArpPort(sim).until(() -> allUse(REPLACED, addresses), SECOND.multipliedBy(2)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 340, 680})
    void changedMacAddressOfAMemberOrRouterIsFollowedWithinTwoSeconds(int phaseMillis) {
        start(IpFamily.IPV4);
        addMembers(30, Optional.of(HOST));
        sim.run(SECOND.multipliedBy(7).plusMillis(phaseMillis));
        replaceMac(List.of(members.get(20)));
        assertTrue(allUse(HOST, members.subList(0, 20)), "the host's other addresses stay");

        sim.nodes().forEach(node -> node.hosts.put(ROUTER, List.of(REPLACED)));
        sim.until(() -> allUse(REPLACED, List.of(ROUTER)), SECOND.multipliedBy(2));
    }

    /** Creates members without probes, and lets their hosts reply to the pings that pass a filter. */
    private void addPingedMembers(int count, Predicate<EchoBurst> passes) {
        var none = new HealthMonitor(new MonitorCheck.None(), OptionalInt.empty(), SECOND, SECOND, 1, 1, SECOND);
        sim.log.operator(new Command.UpdatePool("app", PoolFields.MONITOR.to(none)));
        for (NodeDriver node : sim.nodes()) {
            node.echoes = round -> Optional.of(round)
                    .filter(_ -> round.purpose() == EchoBurst.Purpose.LIVENESS)
                    .map(_ -> new NodeEvent.EchoesFinished(
                            round.purpose(),
                            round.link(),
                            new LinkReading(1500, 0, 0),
                            round.bursts().stream()
                                    .map(ping -> {
                                        boolean replies = passes.test(ping)
                                                && node.hosts
                                                        .getOrDefault(ping.target(), List.of())
                                                        .contains(ping.mac());
                                        return new EchoBurst.Result(ping, replies ? 1 : 0, 0, Duration.ZERO);
                                    })
                                    .toList()));
        }
        addMembers(count, Optional.of(HOST));
        sim.run(SETTLING);
    }

    private boolean allFindAbsent(IpAddress address, boolean absent) {
        return sim.nodes().stream()
                .allMatch(node ->
                        Objects.requireNonNull(node.state().neighbours().byKey().get(new NeighbourKey("p2", address)))
                                        .isAbsent()
                                == absent);
    }

    @ParameterizedTest
    @EnumSource
    void hostWithoutProbesIsFollowedWhenItMovesDiesAndReturns(IpFamily of) {
        start(of);
        addPingedMembers(60, _ -> true);
        assertPeak(IDLE_MAX, new ArpPort(sim).run(SECOND.multipliedBy(3)));

        replaceMac(List.of(members.get(40)));

        IpAddress dying = members.get(50);
        sim.nodes().forEach(node -> node.hosts.remove(dying));
        assertPeak(PEAK_MAX, new ArpPort(sim).until(() -> allFindAbsent(dying, true), SECOND.multipliedBy(4)));
        sim.nodes().forEach(node -> node.hosts.put(dying, List.of(HOST)));
        sim.until(() -> allFindAbsent(dying, false), SECOND.multipliedBy(2));
    }

    @Test
    void firstHostsOfADeadRackAreFoundBeforeAllHaveBeenAsked() {
        start(IpFamily.IPV4);
        addPingedMembers(60, _ -> true);

        sim.nodes().forEach(node -> members.forEach(node.hosts::remove));

        sim.until(() -> members.stream().anyMatch(member -> allFindAbsent(member, true)), SECOND.multipliedBy(6));
    }

    @Test
    void pollingResumesWhenTooFewHostsRemainForPings() {
        start(IpFamily.IPV4);
        addPingedMembers(4, _ -> true);

        sim.log.operator(Command.setMemberMac("app", "m4", Optional.of(HOST)));
        sim.run(SECOND.multipliedBy(2));

        assertFalse(sim.node(N1).state().neighbours().byKey().values().stream()
                .anyMatch(known -> known.configured().isEmpty() && known.isWatched()));
    }

    @Test
    void hostsThatDropOrLimitPingsStayUpAndGetNoFurtherPings() {
        start(IpFamily.IPV4);
        List<IpAddress> pinged = new ArrayList<>();
        // Every other host replies to its first six pings.
        addPingedMembers(
                20,
                ping -> pinged.add(ping.target())
                        && members.indexOf(ping.target()) % 2 == 0
                        && Collections.frequency(pinged, ping.target()) <= 6);
        pinged.clear();

        assertPeak(IDLE_MAX, new ArpPort(sim).run(SETTLING));

        assertEquals(List.of(), pinged);
        members.forEach(member -> assertTrue(allFindAbsent(member, false), member::toString));
    }

    @Test
    void hostWithManyAddressesIsFollowedWithinTwoSeconds() {
        start(IpFamily.IPV4);
        addMembers(100, Optional.of(HOST));
        sim.run(SECOND.multipliedBy(4));

        replaceMac(members);
    }

    @Test
    void hostsThatWaitForTheirRequestAreNotUnreachable() {
        start(IpFamily.IPV4);
        addMembers(100, Optional.of(HOST));
        sim.run(SECOND.multipliedBy(3));
        IntStream.rangeClosed(1, members.size()).forEach(id -> sim.silent(id, true));
        sim.run(SECOND.multipliedBy(8));

        assertEquals(List.of(), sim.node(N1).logged("to=UNREACHABLE"));
    }

    @Test
    void kernelGetsNoReasonToSendRequests() {
        start(IpFamily.IPV4);
        addMembers(18, Optional.empty());
        sim.nodes().forEach(node -> node.hosts.put(members.getFirst(), List.of(HOST)));
        sim.answers(1, true);
        sim.run(SETTLING.multipliedBy(2));

        NodeDriver node = sim.node(N2);
        assertFalse(node.probesOf(1).isEmpty());
        var renewal = new NeighbourEntry("p2", members.getFirst(), HOST, NeighbourEntry.Lifetime.RENEWED);
        assertEquals(
                3,
                node.wanted(NodeEffect.CorrectNeighbour.class).stream()
                        .filter(effect -> effect.entries().contains(renewal))
                        .count(),
                "after the resolution, and every 10 s");
        // Each silent host needs three requests, and all share three per second.
        sim.until(
                () -> node.logged("no ARP/ND response from").stream()
                                .filter(line -> line.contains("to=DOWN"))
                                .count()
                        == 17,
                SETTLING);
        assertEquals(List.of(), node.probesOf(2), "the kernel would broadcast for each probe");
    }

    @ParameterizedTest
    @CsvSource({"IPV4, true", "IPV4, false", "IPV6, true"})
    void fiveVipsFailOverAndTheirNodeReturnsWithinTheLimit(IpFamily of, boolean switchDies) {
        start(of);
        addMembers(18, Optional.of(HOST));
        List<IpAddress> vips = addVips(5);
        assertPeak(IDLE_MAX, new ArpPort(sim).run(SETTLING));

        if (switchDies) {
            cluster.kill(N3);
        }
        sim.node(N3).frozen = true;
        var port = new ArpPort(sim)
                .until(() -> !cluster.owner(vips.getFirst()).node().equals(N3), SETTLING);
        // The worst case: one node takes all.
        assign(vips, N2);
        port.run(SECOND.multipliedBy(3));
        for (IpAddress vip : vips) {
            assertTrue(port.sent.stream().anyMatch(sent -> asks(sent, vip, address(1))), vip::toString);
        }
        assertPeak(PEAK_MAX, port.run(SETTLING.multipliedBy(2)));
        // The claims for the lost node fill the budget, and a link check does not wait.
        assertPeak(IDLE_MAX + 1, new ArpPort(sim).run(SETTLING));

        sim.node(N3).frozen = false;
        cluster.healNetwork();
        assertPeak(PEAK_MAX, new ArpPort(sim).run(SETTLING.multipliedBy(2)));
    }

    private static boolean asks(ArpPort.Sent sent, IpAddress source, IpAddress target) {
        return sent.frame().equals(AddressFrame.request(sent.frame().source(), source, target));
    }

    @ParameterizedTest
    @CsvSource({"IPV4, 10.20.0.1", "IPV6, fd00:20::"})
    void routerThatTheSegmentDoesNotNameGetsOrdinaryRequests(IpFamily of, String target) {
        start(of, Optional.empty());
        addMembers(1, Optional.of(HOST));
        IpAddress vip = addVips(1).getFirst();

        cluster.kill(N3);
        ArpPort port = new ArpPort(sim).run(SECOND.multipliedBy(3));

        for (IpAddress moved : List.of(vip, address(253))) {
            assertTrue(
                    port.sent.stream().anyMatch(sent -> asks(sent, moved, IpAddress.parse(target))), moved::toString);
        }
    }

    /** The router's token bucket has 50 tokens per second, and every broadcast takes one. */
    @ParameterizedTest
    @CsvSource({"5, true", "50, false"})
    void sixtyVipsReachARateLimitedRouterWithinSixSeconds(int burst, boolean acceptsGratuitous) {
        start(IpFamily.IPV4);
        addMembers(2, Optional.of(HOST));
        List<IpAddress> vips = addVips(60);

        cluster.kill(N3);
        ArpPort port = new ArpPort(sim).run(SECOND.multipliedBy(6));

        Duration spacing = SECOND.dividedBy(50);
        var bucket = new TokenBucket(port.sent.getFirst().at());
        Set<IpAddress> missing = new TreeSet<>(vips);
        SortedMap<NodeId, MonotonicTime> firstSent = new TreeMap<>();
        Set<IpAddress> advertised = new TreeSet<>();
        for (ArpPort.Sent sent : port.sent) {
            if (sent.frame() instanceof ArpFrame arp) {
                if (vips.contains(arp.sender()) && advertised.add(arp.sender())) {
                    assertEquals(firstSent.computeIfAbsent(sent.node().self, _ -> sent.at()), sent.at(), "none waits");
                }
                if (bucket.permits(sent.at(), spacing, burst)) {
                    bucket = bucket.spent(sent.at(), spacing);
                    if (acceptsGratuitous || arp.target().equals(ROUTER)) {
                        missing.remove(arp.sender());
                    }
                }
            }
        }
        assertEquals(Set.of(), missing);
    }
}
