package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.EmptyPoolFixture;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a real switch follows the predicted path, and that the tracer reveals any deviation. */
@Tag("slow")
class PacketTracerTest {
    private static final int GRE = 47;
    private static final Tuple WEB = new Tuple(
            DualStackFixture.address(IpFamily.IPV4, 40, 10),
            DualStackFixture.vip(IpFamily.IPV4, 1),
            Tuple.TCP,
            4711,
            80);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path directory;

    @SuppressWarnings("NullAway.Init") // before each test
    private PrivateSwitch ovs;

    @SuppressWarnings("NullAway.Init") // before each test
    private OvsBridge bridge;

    @BeforeEach
    void start() {
        ovs = new PrivateSwitch(directory);
        ovs.addDummyPorts(3, 6);
        bridge = new OvsBridge(directory, PrivateSwitch.BRIDGE, Duration.ofSeconds(30), Duration.ofSeconds(30));
    }

    @AfterEach
    void stop() {
        ovs.close();
    }

    private void install(SwitchIntent intent) throws DatapathException {
        try (var datapath = new OvsDatapath(
                bridge, new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK), SwitchWatcher.none(), Optional::empty)) {
            var held = datapath.readBack();
            datapath.install(FlowDelta.between(held.ownFlows(), Pipeline.flows(intent))
                    .withGroups(held.groups(), SlotFunctions.groups(intent)));
        }
    }

    private PacketPath agreed(SwitchIntent intent, Tuple tuple) throws DatapathException {
        PacketPath predicted = PacketPath.predicted(intent, tuple);
        PacketPath found = new PacketTracer(bridge).trace(intent, tuple);
        assertTrue(predicted.agrees(found), () -> tuple + ": " + predicted + " but " + found);
        assertEquals(predicted.drop().isEmpty(), found.drop().isEmpty(), found::toString);
        return found;
    }

    private static List<Tuple> tuples(int count) {
        Random random = new Random(11);
        List<Tuple> tuples = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            IpFamily family = random.nextBoolean() ? IpFamily.IPV4 : IpFamily.IPV6;
            IpAddress client = DualStackFixture.address(family, 40, 10 + random.nextInt(200));
            int vip = 1 + random.nextInt(3);
            int protocol = List.of(Tuple.TCP, Tuple.UDP, Tuple.SCTP, GRE).get(random.nextInt(4));
            int port = List.of(80, 53, 9000 + random.nextInt(101), 4711).get(random.nextInt(4));
            boolean ports = protocol != GRE;
            tuples.add(new Tuple(
                    client,
                    DualStackFixture.vip(family, vip),
                    protocol,
                    ports ? 1024 + random.nextInt(60_000) : 0,
                    ports ? port : 0));
        }
        return tuples;
    }

    @ParameterizedTest
    @EnumSource(SlotFunction.class)
    void predictionMatchesTheSwitch(SlotFunction function) throws DatapathException {
        SwitchIntent intent = DualStackFixture.intent().withSlotFunction(function);
        install(intent);
        var sources = new TreeSet<PacketPath.Source>();
        int left = 0;
        for (Tuple tuple : tuples(60)) {
            PacketPath found = agreed(intent, tuple);
            sources.add(found.source());
            left += found.drop().isEmpty() ? 1 : 0;
        }
        assertTrue(left > 20 && left < 60, "too one-sided: " + left + " of 60 leave");
        assertEquals(function == SlotFunction.DP_HASH, sources.contains(PacketPath.Source.SENT));
    }

    /** ICMP, port 0 and addresses of nobody, also where a listener takes everything. */
    @Test
    void packetWithoutAListenerIsPredicted() throws DatapathException {
        SwitchIntent intent = DualStackFixture.intent();
        install(intent);
        for (IpFamily family : IpFamily.values()) {
            IpAddress client = DualStackFixture.address(family, 40, 10);
            for (Tuple tuple : List.of(
                    new Tuple(client, DualStackFixture.vip(family, 3), 1, 0, 0),
                    new Tuple(client, DualStackFixture.vip(family, 3), 58, 0, 0),
                    new Tuple(client, DualStackFixture.vip(family, 2), Tuple.TCP, 4711, 0),
                    new Tuple(client, DualStackFixture.vip(family, 3), Tuple.UDP, 4711, 0),
                    new Tuple(client, DualStackFixture.address(family, 99, 200), Tuple.TCP, 4711, 80))) {
                agreed(intent, tuple);
            }
        }
    }

    /** The switch's hash reads the ports of SCTP, too, and its listener takes whatever port. */
    @Test
    void associationsOfOneClientAreSpread() throws DatapathException {
        SwitchIntent intent = DualStackFixture.intent();
        install(intent);
        for (IpFamily family : IpFamily.values()) {
            IpAddress client = DualStackFixture.address(family, 40, 10);
            var slots = new TreeSet<Integer>();
            for (int port = 0; port < 16; port++) {
                slots.add(agreed(
                                intent,
                                new Tuple(
                                        client,
                                        DualStackFixture.vip(family, 3),
                                        Tuple.SCTP,
                                        5000 + port,
                                        port == 0 ? 0 : 2905))
                        .slot()
                        .orElseThrow());
            }
            assertTrue(slots.size() > 8, slots::toString);
        }
    }

    /** Its listener is there, and leads nowhere yet. */
    @ParameterizedTest
    @EnumSource(SlotFunction.class)
    void aPoolThatIsNotInstalledIsPredictedToo(SlotFunction function) throws DatapathException {
        SwitchIntent whole = DualStackFixture.intent().withSlotFunction(function);
        SwitchIntent intent = new SwitchIntent(
                whole.uplink(),
                whole.nextHops(),
                whole.segments(),
                whole.listeners(),
                List.of(),
                whole.routers(),
                function,
                DatapathType.NETDEV);
        install(intent);
        PacketPath found = agreed(intent, WEB);
        assertTrue(found.listener().isPresent());
        assertEquals("dropped by table 10: no flow in the table matches", found.drop());
    }

    @ParameterizedTest
    @EnumSource(SlotFunction.class)
    void listenersOfAnEmptyPoolMatchThePrediction(SlotFunction function) throws DatapathException {
        for (Function<IpFamily, EmptyPolicy> policy : List.<Function<IpFamily, EmptyPolicy>>of(
                _ -> new EmptyPolicy.Drop(), _ -> new EmptyPolicy.FailOpen(), EmptyPoolFixture::fallback)) {
            SwitchIntent intent = EmptyPoolFixture.empty(policy).withSlotFunction(function);
            install(intent);
            boolean leaves = !(policy.apply(IpFamily.IPV4) instanceof EmptyPolicy.Drop);
            for (int port = 1; port <= 8; port++) {
                PacketPath found =
                        agreed(intent, new Tuple(WEB.source(), WEB.destination(), Tuple.TCP, 40_000 + port, 80));
                assertEquals(leaves, found.drop().isEmpty(), found::toString);
                assertEquals(policy.apply(IpFamily.IPV4) instanceof EmptyPolicy.FailOpen, found.failsOpen());
            }
        }
    }

    @Test
    void aMemberWithoutAMacAddressIsNamedAndGetsNothing() throws DatapathException {
        SwitchIntent whole = DualStackFixture.intent();
        SwitchIntent intent = TestIntents.intent(
                whole.uplink(),
                whole.nextHops(),
                whole.segments(),
                whole.listeners(),
                whole.pools().stream()
                        .map(pool -> pool.with(pool.members().stream()
                                .map(member -> new ServedMember(
                                        member.id(),
                                        member.address(),
                                        member.port(),
                                        member.segment(),
                                        Optional.empty()))
                                .toList()))
                        .toList(),
                whole.routers());
        install(intent);
        PacketPath found = agreed(intent, WEB);
        assertTrue(found.member().isPresent());
        assertEquals("dropped by table 21: the member's MAC address is unresolved", found.drop());
    }

    @ParameterizedTest
    @EnumSource(SlotFunction.class)
    void externallyModifiedSlotIsDetected(SlotFunction function) throws DatapathException {
        SwitchIntent intent = DualStackFixture.intent().withSlotFunction(function);
        install(intent);
        PacketPath predicted = PacketPath.predicted(intent, WEB);
        ServedPool pool = intent.pool(predicted.pool().orElseThrow()).orElseThrow();
        int other = pool.members().stream()
                .mapToInt(ServedMember::id)
                .filter(id -> id != predicted.member().orElseThrow())
                .findFirst()
                .orElseThrow();
        ovs.ofctl(
                "mod-flows",
                "table=11,reg0=%d,reg1=%d,actions=set_field:%d->reg2,goto_table:13"
                        .formatted(pool.id(), predicted.slot().orElseThrow(), other));
        PacketPath found = new PacketTracer(bridge).trace(intent, WEB);
        assertEquals(predicted.slot(), found.slot());
        assertEquals(other, found.member().orElseThrow());
        assertFalse(predicted.agrees(found));
    }
}
