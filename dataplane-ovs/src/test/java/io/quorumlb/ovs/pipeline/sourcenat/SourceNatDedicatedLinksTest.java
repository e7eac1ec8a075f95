package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.neighbour.EchoSender;
import io.quorumlb.ovs.packet.EchoBurst;
import io.quorumlb.ovs.packet.PathCheck;
import io.quorumlb.ovs.pipeline.PoolChanges;
import io.quorumlb.ovs.pipeline.admission.SegmentClientPacketsTest;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.counter.FlowCounters;
import io.quorumlb.ovs.pipeline.counter.PacketCount;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.DualStackFixture.Role;
import io.quorumlb.ovs.testbed.DualStackLab;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Namespace;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends real packets through source NAT on dedicated links, with routed VIPs and a {@code nat} pool beside it. */
@Tag("slow")
@Tag("long")
@Timeout(300)
class SourceNatDedicatedLinksTest {
    @SuppressWarnings("NullAway.Init") // set before all tests
    private static DualStackLab lab;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static OvsDatapath node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        lab = new DualStackLab(directory);
        node = lab.datapath();
        SwitchIntent nat = SegmentClientPacketsTest.intent();
        SortedMap<String, SegmentPort> segments = new TreeMap<>(nat.segments());
        segments.replaceAll((_, segment) -> segment.withSources(segment.gateways()));
        List<Integer> unchanged = Stream.of(IpFamily.values())
                .map(family -> DualStackFixture.pool(family, Role.EVERYTHING))
                .toList();
        List<ServedPool> pools = nat.pools().stream()
                .map(pool -> unchanged.contains(pool.id()) ? pool : pool.with(Forwarding.SOURCE_NAT))
                .toList();
        PoolChanges.install(node, nat.withSegments(segments).with(nat.listeners(), pools));
    }

    @AfterAll
    static void stop() {
        node.close();
        lab.close();
    }

    /** Sends requests, and checks the port and the source address that each member saw. Returns their networks. */
    private static Set<Integer> assertTranslated(
            Namespace from, IpAddress client, String kind, int vip, int port, int memberPort) {
        IpFamily family = client.family();
        Set<Integer> networks = new TreeSet<>();
        for (String line : lab.askWithRetries(from, kind, client, DualStackFixture.vip(family, vip), port, 4)) {
            String[] words = line.split(" ", -1);
            assertEquals(5, words.length, line);
            int network = DualStackFixture.members().stream()
                    .filter(member -> member.address().equals(IpAddress.parse(words[1])))
                    .findFirst()
                    .orElseThrow()
                    .network();
            assertEquals(memberPort, Integer.parseInt(words[2]), line);
            assertTrue(DualStackFixture.gateways(family, network).contains(IpAddress.parse(words[3])), line);
            networks.add(network);
        }
        return networks;
    }

    @ParameterizedTest
    @EnumSource
    void servesEveryKindOfListener(IpFamily family) {
        IpAddress client = DualStackFixture.address(family, DualStackLab.CLIENT_NETWORK, 1);
        assertTranslated(lab.router(), client, "tcp", 1, 80, 8080);
        assertTranslated(lab.router(), client, "udp", 1, 53, 5353);
        assertTranslated(lab.router(), client, "tcp", 1, 9012, 9012);
        assertTranslated(lab.router(), client, "udp", 2, 12_345, 12_345);
        assertTranslated(lab.router(), client, "tcp", 3, 80, 8081);
        String ofNatPool = lab.askWithRetries(lab.router(), "tcp", client, DualStackFixture.vip(family, 3), 8080, 1)
                .getFirst();
        assertTrue(ofNatPool.contains(" 8080 " + client + " "), ofNatPool);
    }

    @ParameterizedTest
    @EnumSource
    void servesAMemberThroughItsOwnSegmentAndAnother(IpFamily family) {
        String gateway = DualStackFixture.gateways(family, 20).getFirst().toString();
        IpAddress member = member(family);
        lab.host(20).ip("route", "add", DualStackFixture.vip(family, 1).toString(), "via", gateway);
        SortedSet<Integer> networks = new TreeSet<>();
        // Each request goes to either segment, so both occur with near certainty.
        for (int round = 0; round < 20 && networks.size() < 2; round++) {
            networks.addAll(assertTranslated(lab.host(20), member, "tcp", 1, 80, 8080));
        }
        assertEquals(Set.of(20, 30), networks);
        assertTranslated(lab.host(20), member, "udp", 1, 53, 5353);
    }

    @ParameterizedTest
    @EnumSource
    void pathCheckReachesAMember(IpFamily family) {
        var check = new PathCheck(
                1,
                DualStackFixture.P2,
                DualStackFixture.own(20),
                DualStackFixture.host(DualStackFixture.P2),
                DualStackFixture.gateways(family, 20).getFirst(),
                new MemberKey(member(family), 8080));
        PathCheck.Result result = node.pathChecker()
                .check(new ConntrackZones.Unconfigured(), List.of(check), Await.HANG)
                .getFirst();
        assertEquals(new PathCheck.Result(check, PathCheck.Outcome.ACCEPTED, 1500, result.roundTrip()), result);
    }

    /** The segment's host stands for a peer. Both directions pass the switch, which the ingress guard does not hinder. */
    @ParameterizedTest
    @EnumSource
    void nodeSendsAndAnswersEchoes(IpFamily family) {
        IpAddress local = DualStackFixture.address(family, 20, 11);
        MacAddress own = DualStackFixture.own(20);
        MacAddress other = DualStackFixture.host(DualStackFixture.P2);
        assertEchoes(lab.node(), "own20", own, new EchoBurst(local, member(family), other, 5, List.of(1500)));
        for (IpAddress target :
                List.of(local, DualStackFixture.gateways(family, 20).getFirst())) {
            assertEchoes(lab.host(20), "eth20", other, new EchoBurst(member(family), target, own, 5, List.of(1500)));
        }
    }

    private static void assertEchoes(Namespace from, String device, MacAddress mac, EchoBurst burst) {
        try (var sender = new EchoSender()) {
            EchoBurst.Result result = from.call(
                            () -> sender.send(NetworkInterfaces.index(device), 1500, mac, List.of(burst), Await.HANG))
                    .getFirst();
            assertEquals(List.of(5, 1500), List.of(result.small(), result.largest()), burst::toString);
        }
    }

    private static IpAddress member(IpFamily family) {
        return DualStackFixture.members().stream()
                .filter(site -> site.family() == family && site.role() == Role.PORTS && site.network() == 20)
                .findFirst()
                .orElseThrow()
                .address();
    }

    @Test
    void fullZoneDropsAndCountsNewConnections() throws DatapathException {
        IpAddress client = DualStackFixture.address(IpFamily.IPV4, DualStackLab.CLIENT_NETWORK, 1);
        int zone = new ConntrackZones.Unconfigured().clientSide();
        assertTranslated(lab.router(), client, "udp", 1, 53, 5353);
        long connections = node.trackedConnections().sourceNat().orElseThrow();
        assertTrue(connections >= 4, "tracked " + connections);
        assertTrue(node.sourceNat().room(List.of(zone + 1, zone)) > 0);
        lab.ovs().appctl("dpctl/ct-set-limits", "zone=%d,limit=1".formatted(zone));
        try {
            assertTrue(node.sourceNat().room(List.of(zone + 1, zone)) < 0);
            String line = lab.ask(lab.router(), "udp", client, DualStackFixture.vip(IpFamily.IPV4, 2), 53, 1)
                    .getFirst();
            assertTrue(line.startsWith("nothing"), line);
        } finally {
            lab.ovs()
                    .appctl(
                            "dpctl/ct-set-limits",
                            "zone=%d,limit=%d".formatted(zone, TrackedConnections.SOURCE_NAT_MAX));
        }
        lab.ovs().appctl("revalidator/purge");
        var full = new FlowCounterKey.Dropped(DropCause.CONNTRACK_FULL, PipelineTable.SOURCE.id(), 0, 0);
        assertEquals(
                1,
                FlowCounters.none()
                        .read(node.readBack(), _ -> true)
                        .totals()
                        .getOrDefault(full, PacketCount.ZERO)
                        .packets());
    }
}
