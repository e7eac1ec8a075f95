package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.net.Tunnel;
import io.quorumlb.net.TunnelType;
import io.quorumlb.ovs.connection.ClientAffinity;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.admission.SegmentClientPacketsTest;
import io.quorumlb.ovs.pipeline.filter.SourceFilterFlowsTest;
import io.quorumlb.ovs.pipeline.fragment.FragmentPacketsTest;
import io.quorumlb.ovs.pipeline.intent.ClientRoute;
import io.quorumlb.ovs.pipeline.intent.Links;
import io.quorumlb.ovs.pipeline.intent.NodePorts;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.intent.Tunnels;
import io.quorumlb.ovs.pipeline.intent.VipProbes;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.testbed.ClientRateLoop;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.EmptyPoolFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.ovs.testbed.TwoNodes;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the pages in docs/internals/pipeline with the code. */
class PipelineDocumentTest {
    /** Together these produce every kind of flow. */
    static final List<SwitchIntent> INTENTS = List.of(
            DualStackFixture.intent(),
            withoutNeighbours(DualStackFixture.intent()),
            remembering(),
            replicated(DatapathType.NETDEV),
            replicated(DatapathType.SYSTEM),
            withAffinity(Forwarding.NAT),
            withAffinity(Forwarding.SOURCE_NAT),
            withRetries(),
            ownedVip(1),
            ownedVip(2),
            sharing(IpFamily.IPV4),
            sharing(IpFamily.IPV6),
            directAndLimited(),
            FragmentPacketsTest.enabled(directAndLimited()),
            FragmentPacketsTest.enabled(replicated(DatapathType.NETDEV)),
            SourceFilterFlowsTest.filtered(
                    DualStackFixture.intent(),
                    SourceFilterFlowsTest.list("::/0", "10.0.0.0/8"),
                    SourceFilterFlowsTest.list("10.1.2.3")),
            overflowing(),
            sourceNat(IpFamily.IPV4, DatapathType.SYSTEM, false)
                    .withLinks(new Links(
                            List.of(),
                            List.of(new ClientRoute(
                                    FlatFixture.PORT, InterfacePrefix.parse("10.8.0.0/16"), Optional.empty())))),
            DualStackFixture.intent().withSlotFunction(SlotFunction.PACKET_MARK),
            sourceNat(IpFamily.IPV6, DatapathType.NETDEV, true),
            sourceNat(IpFamily.IPV4, DatapathType.SYSTEM, false),
            EmptyPoolFixture.empty(_ -> new EmptyPolicy.FailOpen()),
            EmptyPoolFixture.empty(_ -> new EmptyPolicy.Reject()),
            EmptyPoolFixture.empty(EmptyPoolFixture::fallback));

    static final List<Flow> FLOWS =
            INTENTS.stream().flatMap(intent -> Pipeline.flows(intent).stream()).toList();

    private static SwitchIntent withRetries() {
        return FlatFixture.intent(
                1,
                List.of(TestIntents.listener(1, 7, FlatFixture.vip(IpFamily.IPV4), Traffic.port(Protocol.TCP, 80))),
                List.of(FlatFixture.pool(7, Forwarding.SOURCE_NAT, IpFamily.IPV4, 8080, 1, 2)
                        .withConnectAttempts(3)));
    }

    /** Returns a node with a source NAT pool that has a drained member, and with two source addresses. */
    private static SwitchIntent sourceNat(IpFamily family, DatapathType datapath, boolean filling) {
        ServedPool pool = FlatFixture.pool(7, Forwarding.SOURCE_NAT, family, 8080, 1)
                .with(FlatFixture.pool(7, Forwarding.SOURCE_NAT, family, 8080, 1, 2)
                        .members());
        IpAddress vip = FlatFixture.vip(family);
        SwitchIntent flat = FlatFixture.withSegment(
                FlatFixture.intent(
                        2,
                        FlatFixture.ownership(2, 3, 3),
                        List.of(
                                TestIntents.listener(1, 7, vip, Traffic.port(Protocol.TCP, 80))
                                        .with(TrackingFixture.movedFrom(7)),
                                TestIntents.listener(2, 7, vip, Traffic.range(Protocol.TCP, 90, 99)),
                                TestIntents.listener(3, 7, vip, new Traffic.AllPorts(Protocol.UDP))),
                        List.of(pool)),
                segment -> segment.withSources(
                                new TreeSet<>(List.of(FlatFixture.gateway(family, 2), FlatFixture.gateway(family, 9))))
                        .withRelayed(new TreeMap<>(Map.of(FlatFixture.gateway(family, 1), FlatFixture.nodeMac(1)))));
        return new SwitchIntent(
                        flat.uplink(),
                        flat.nextHops(),
                        flat.segments(),
                        flat.listeners(),
                        List.of(pool.asSinglePrimary()),
                        flat.routers(),
                        flat.slotFunction(),
                        datapath)
                .with(TrackingFixture.replication(2).withFilling(filling))
                .withLinks(new Links(
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        Optional.of(73).filter(_ -> datapath == DatapathType.SYSTEM),
                        new NodePorts(List.of(pool.members().getFirst().address()), List.of(95))));
    }

    /** Returns a node that fills its connection table, after a drain, a failure and a reduction of the slot count. */
    private static SwitchIntent replicated(DatapathType datapath) {
        ServedPool before = TrackingFixture.reweighted(
                FlatFixture.pool(7, Forwarding.NAT, IpFamily.IPV4, 8080, 1, 2, 3), 512, 10, 10, 10);
        ServedPool after = TrackingFixture.handingOver(1, before, TrackingFixture.reweighted(before, 256, 0, 0, 10));
        SwitchIntent flat = FlatFixture.intent(
                1,
                List.of(TestIntents.listener(1, 7, FlatFixture.vip(IpFamily.IPV4), Traffic.port(Protocol.TCP, 80))
                        .with(TrackingFixture.movedFrom(7))),
                List.of(TrackingFixture.losing(after, List.of(71), List.of(71))));
        return new SwitchIntent(
                        flat.uplink(),
                        flat.nextHops(),
                        flat.segments(),
                        flat.listeners(),
                        flat.pools(),
                        flat.routers(),
                        flat.slotFunction(),
                        datapath)
                .with(TrackingFixture.replication(1).withFilling(true));
    }

    /** Returns a node whose pool has client affinity and a deleted member. */
    private static SwitchIntent withAffinity(Forwarding mode) {
        ServedPool before = FlatFixture.pool(7, mode, IpFamily.IPV4, 8080, 1, 2);
        ServedPool after = TrackingFixture.handingOver(1, before, TrackingFixture.reweighted(before, 256, 0, 10));
        var affinity = new ClientAffinity(Duration.ofMinutes(5), new TreeSet<>(List.of(72)));
        var listener = new ServedListener(
                1,
                7,
                FlatFixture.vip(IpFamily.IPV4),
                Traffic.port(Protocol.TCP, 80),
                HashFields.SOURCE_ADDRESS,
                new EmptyPolicy.Drop(),
                Optional.empty(),
                false);
        return FlatFixture.intent(
                        1,
                        List.of(listener),
                        List.of(after.with(after.tracking().with(affinity))))
                .with(TrackingFixture.replication(1));
    }

    /** Returns a node with two VIPs that lead to one port of each member. */
    private static SwitchIntent sharing(IpFamily family) {
        ServedPool pool = TwoNodes.pool(family);
        List<ServedListener> listeners = new ArrayList<>();
        for (int vip = 1; vip <= 2; vip++) {
            for (Protocol transport : Protocol.values()) {
                listeners.add(TestIntents.listener(
                        10 * vip + transport.number(),
                        pool.id(),
                        DualStackFixture.vip(family, vip),
                        Traffic.port(transport, 80)));
            }
        }
        return TwoNodes.intent(family, 1, pool, listeners)
                .with(TwoNodes.replication(1).withFilling(true));
    }

    /** Returns a node on a shared link. Node 1 owns the VIP and has yielded it. */
    private static SwitchIntent ownedVip(int node) {
        IpAddress vip = FlatFixture.vip(IpFamily.IPV4);
        return FlatFixture.withSegment(
                FlatFixture.intent(
                        node, List.of(TestIntents.listener(1, 7, vip, Traffic.port(Protocol.TCP, 80))), List.of()),
                segment -> segment.withYielded(new TreeSet<>(List.of(vip))));
    }

    /** Returns a node that handles clients in segments, limits all listeners, and has one direct pool with a probe. */
    private static SwitchIntent directAndLimited() {
        SwitchIntent intent = ClientRateLoop.limit(SegmentClientPacketsTest.intent(), 10);
        var path = new VipProbes.Path(
                "p2",
                DualStackFixture.ROUTER,
                DualStackFixture.vip(IpFamily.IPV4, 1),
                DualStackFixture.gateways(IpFamily.IPV4, 20).getFirst());
        return intent.with(
                        intent.listeners().stream()
                                .map(listener -> listener.withConnectionRate(100))
                                .toList(),
                        intent.pools().stream()
                                .map(pool -> pool.id() == first().id() ? pool.with(Forwarding.DIRECT) : pool)
                                .toList())
                .withProbes(Optional.of(
                        new VipProbes(DirectFixture.PROBE_PORT, new TreeSet<>(List.of(path)), new TreeMap<>())));
    }

    /** Returns a node whose source NAT pool has a tunnel as its fallback, and which accepts overflow itself. */
    private static SwitchIntent overflowing() {
        IpAddress vip = FlatFixture.vip(IpFamily.IPV4);
        IpAddress gateway = FlatFixture.gateway(IpFamily.IPV4, 1);
        SwitchIntent intent = FlatFixture.intent(
                1,
                List.of(new ServedListener(
                        1,
                        7,
                        vip,
                        Traffic.port(Protocol.TCP, 80),
                        HashFields.FIVE_TUPLE,
                        new EmptyPolicy.FallbackPool("remote"),
                        Optional.of(8),
                        false)),
                List.of(
                        FlatFixture.pool(7, Forwarding.SOURCE_NAT, IpFamily.IPV4, 80, 1),
                        FlatFixture.pool(8, Forwarding.TUNNEL, IpFamily.IPV4, 80, 2, 3)));
        var endpoint = new Tunnels.Endpoint(
                Tunnel.DEFAULT, intent.uplink(), gateway, FlatFixture.member(IpFamily.IPV4, 3), FlatFixture.mac(1));
        var senders =
                new Tunnels.Senders(TunnelType.VXLAN, new TreeSet<>(List.of(InterfacePrefix.parse("10.0.0.0/8"))));
        return intent.with(TrackingFixture.replication(1))
                .withTunnels(Optional.of(new Tunnels(
                        DirectFixture.PROBE_PORT,
                        new TreeMap<>(Map.of(TunnelType.VXLAN, 50)),
                        new TreeMap<>(Map.of(83, endpoint)),
                        List.of(new Tunnels.Probe(83, vip, gateway)),
                        new TreeMap<>(Map.of(vip, senders)),
                        new TreeMap<>(Map.of(1, 8)))));
    }

    private static ServedPool first() {
        return DualStackFixture.intent().pools().getFirst();
    }

    /** Returns an intent whose pools have a drained member and track UDP flows at all times. */
    private static SwitchIntent remembering() {
        return PoolChanges.draining(PoolChanges.site(
                SlotFunction.MULTIPATH,
                first(),
                listener -> new ServedListener(
                        listener.id(),
                        listener.poolId(),
                        listener.vip(),
                        listener.traffic(),
                        listener.hash(),
                        listener.whenEmpty(),
                        listener.fallback(),
                        true)));
    }

    private static SwitchIntent withoutNeighbours(SwitchIntent intent) {
        return TestIntents.intent(
                intent.uplink(),
                new TreeMap<>(),
                intent.segments(),
                intent.listeners(),
                intent.pools().stream()
                        .map(pool -> TestIntents.pool(
                                pool.id(),
                                pool.generation(),
                                pool.digest(),
                                pool.table(),
                                pool.members().stream()
                                        .map(member -> new ServedMember(
                                                member.id(),
                                                member.address(),
                                                member.port(),
                                                member.segment(),
                                                Optional.empty()))
                                        .toList()))
                        .toList(),
                intent.routers());
    }

    /** Returns the lines of all pages. */
    private static List<String> document() throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> pages = Files.list(Repository.path("docs/internals/pipeline"))) {
            for (Path page : pages.sorted().toList()) {
                lines.addAll(Files.readAllLines(page));
            }
        }
        return lines;
    }

    /** Returns the cells of the Markdown table rows under a heading, including the header rows. */
    private static List<List<String>> rows(String heading) throws IOException {
        List<List<String>> rows = new ArrayList<>();
        boolean inside = false;
        for (String line : document()) {
            if (line.startsWith("#")) {
                inside = line.equals(heading);
            } else if (inside && line.startsWith("|") && !line.startsWith("|---")) {
                rows.add(Arrays.stream(line.split("\\|"))
                        .skip(1)
                        .map(String::strip)
                        .toList());
            }
        }
        assertTrue(!rows.isEmpty(), heading + " has no rows");
        return rows;
    }

    @Test
    void documentedRegisterUseMatchesThePipeline() throws IOException {
        List<List<String>> rows = rows("## Registers");
        List<Field> registers = List.of(Field.REG0, Field.REG1, Field.REG2, Field.REG3, Field.REG4, Field.REG5);
        assertEquals(registers.size() + 1, rows.size(), "a header and a row per register");
        for (int i = 0; i < registers.size(); i++) {
            Field register = registers.get(i);
            List<String> row = rows.get(i + 1);
            assertEquals("`" + register.ovsName() + "`", row.get(0));
            assertEquals(row.get(3), tables(flow -> writes(flow, register)), register + " is set in");
            assertEquals(row.get(4), tables(flow -> reads(flow.key().match(), register)), register + " is read in");
        }
    }

    private static String tables(Predicate<Flow> uses) {
        SortedSet<Integer> tables = new TreeSet<>();
        FLOWS.stream()
                .filter(flow -> flow.key().table() != PipelineTable.MARKER.id())
                .filter(uses)
                .forEach(flow -> tables.add(flow.key().table()));
        return String.join(", ", tables.stream().map(String::valueOf).toList());
    }

    private static boolean reads(Match match, Field register) {
        return match.term(register).isPresent();
    }

    private static boolean writes(Flow flow, Field register) {
        return flow.instructions().stream()
                .flatMap(instruction -> instruction instanceof Instruction.ApplyActions(List<Action> actions)
                        ? actions.stream()
                        : Stream.of())
                .anyMatch(action -> switch (action) {
                    case Action.SetField set -> set.field() == register;
                    case Action.Multipath multipath -> multipath.register() == register;
                    case Action.Move move -> move.destination() == register;
                    default -> false;
                });
    }
}
