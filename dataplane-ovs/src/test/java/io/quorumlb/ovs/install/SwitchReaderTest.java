package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.flow.RandomFlows;
import io.quorumlb.ovs.flow.SlotFlows;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.openflow.OpenFlowClient;
import io.quorumlb.ovs.openflow.OpenFlowConnection;
import io.quorumlb.ovs.openflow.OpenFlowException;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.ComparisonScope;
import io.quorumlb.ovs.pipeline.LabIntent;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks on a real Open vSwitch that partial dumps give the result of a full one, and when a full one is taken. */
@Tag("slow")
class SwitchReaderTest {
    private static final CookieOwner OURS = new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final OpenFlowClient client = new OpenFlowClient(TIMEOUT, TIMEOUT, SwitchWatcher.none());
    private PrivateSwitch ovs;
    private OpenFlowConnection connection;
    private SwitchReader reader;
    private int fullDumps;

    @BeforeEach
    void start(@TempDir Path directory) throws OpenFlowException {
        ovs = new PrivateSwitch(directory);
        Path socket = new OvsBridge(directory, PrivateSwitch.BRIDGE).managementSocket();
        try {
            connection = client.connect(socket);
        } catch (OpenFlowException _) {
            // The switch allows one second for the handshake, and a cold JVM on a busy host may need longer.
            connection = client.connect(socket);
        }
        reader = new SwitchReader(connection, OURS, _ -> fullDumps++);
        var _ = reader.readAll();
    }

    @AfterEach
    void stop() {
        client.close();
        ovs.close();
    }

    private void install(FlowDelta delta) throws OpenFlowException {
        reader.onChange(delta);
        commitUnnoticed(delta);
    }

    /** The monitor does not report the changes of its own connection. */
    private void commitUnnoticed(FlowDelta delta) throws OpenFlowException {
        connection.commit(delta, OURS.value(), OURS.mask());
    }

    private static FlowDelta adding(Flow... flows) {
        return new FlowDelta(List.of(flows), List.of());
    }

    private static Flow slot(int pool, int member) {
        return new Flow(
                new FlowKey(
                        SlotFlows.TABLE, 100, Match.of().with(Field.REG0, pool).with(Field.REG1, 7)),
                Cookie.ofPool(pool) | 7,
                List.of(Instruction.ApplyActions.of(new Action.SetField(Field.REG2, member))));
    }

    @Test
    void randomChangesAreReadBackWithoutAFullDump() throws OpenFlowException {
        var random = new Random(1);
        SortedMap<FlowKey, Flow> desired = new TreeMap<>();
        SwitchSnapshot known = reader.readAll();
        for (int round = 0; round < 80; round++) {
            desired = RandomFlows.changed(desired, random);
            FlowDelta delta = FlowDelta.between(known.ownFlows(), desired.values());
            install(delta);
            Optional<SortedSet<Integer>> pools = ReadBack.affectedPools(delta, known.own());
            known = pools.isPresent() ? ReadBack.merge(known, pools.get(), reader.read(pools.get())) : reader.readAll();
            assertEquals(desired, known.ownFlows(), "round " + round);
        }
        assertEquals(1, fullDumps);
    }

    /** Installs an intent and reads it back, as the core does. */
    private void change(SwitchIntent before, SwitchIntent after) throws OpenFlowException {
        ComparisonScope scope = ComparisonScope.between(before, after).orElseThrow();
        install(FlowDelta.between(scope.select(reader.flows()), scope.desired(after)));
        var _ = reader.read(scope.touchedPools());
        assertTrue(FlowDelta.between(reader.flows(), Pipeline.flowSet(after)).isEmpty());
    }

    private void installAll(SwitchIntent intent) throws OpenFlowException {
        for (Meter meter : Pipeline.meters()) {
            connection.putMeter(meter);
        }
        SwitchSnapshot installed = reader.readAll();
        install(FlowDelta.between(installed.own(), Pipeline.flowSet(intent))
                .withGroups(installed.groups(), SlotFunctions.groups(intent)));
        var _ = reader.readAll();
    }

    @ParameterizedTest
    @EnumSource(names = {"SOURCE_NAT", "DIRECT"})
    void aVipIsReadBackWithoutTheFlowsOfOthers(Forwarding mode) throws OpenFlowException {
        List<Long> dumped = new ArrayList<>();
        for (int vips : List.of(100, 1_000)) {
            SwitchIntent before = LabIntent.withVips(vips, mode);
            SwitchIntent after = LabIntent.withVips(vips + 1, mode);
            installAll(before);
            long start = reader.dumpedFlows();

            change(before, after);
            dumped.add(reader.dumpedFlows() - start);
            change(after, before);

            // On the uplink and each segment, the request for the VIP's flow also lists its more specific one for ICMP.
            // So does the request for a member's source NAT replies, with the flow for its SYN-ACKs.
            int synAcks = mode == Forwarding.SOURCE_NAT
                    ? after.pools().getFirst().members().size()
                    : 0;
            int own = Pipeline.flowSet(after).size() - Pipeline.flowSet(before).size();
            assertEquals(own + 1 + after.segments().size() + synAcks, reader.dumpedFlows() - start);
        }
        assertEquals(dumped.getFirst(), dumped.getLast());
        assertEquals(1, fullDumps);
    }

    @Test
    void anAuditOfLargeTablesComesInPartsAndAllowsChangesInBetween() throws OpenFlowException {
        SwitchIntent before = LabIntent.withVips(1_000, Forwarding.DIRECT);
        SwitchIntent after = LabIntent.withVips(1_001, Forwarding.DIRECT);
        installAll(before);

        assertEquals(Optional.empty(), reader.readPart());
        change(before, after);
        for (int audits = 0; audits <= AuditPlan.AUDITS_PER_BLOCK; ) {
            long start = reader.dumpedFlows();
            audits += reader.readPart().isPresent() ? 1 : 0;
            assertTrue(reader.dumpedFlows() - start <= 2 * AuditPlan.PART_FLOWS);
        }
        assertEquals(1, fullDumps);
    }

    @Test
    void dropsOfEveryVipAreCountedAlthoughTheirFlowsAreDumpedInTurn() throws OpenFlowException {
        List<Flow> drops = IntStream.rangeClosed(1, 3 * AuditPlan.PART_FLOWS)
                .mapToObj(vip -> new Flow(
                        new FlowKey(0, 50, Match.of().with(Field.ETH_DST, vip)), Cookie.OWNER | vip, List.of()))
                .toList();
        install(new FlowDelta(drops, List.of()));
        for (int read = 0; read < 8; read++) {
            var _ = reader.readAll();
        }

        for (int vip = 1; vip <= 4; vip++) {
            ovs.ofctl(
                    "packet-out",
                    "in_port=controller packet=00000000000%d0200000000021234 actions=table".formatted(vip));
        }
        for (int read = 0; read < 4; read++) {
            var _ = reader.readAll();
        }

        assertEquals(
                4,
                reader.flows().withoutSlots().stream()
                        .mapToLong(InstalledFlow::packets)
                        .sum());
    }

    @Test
    void changeThatTheSwitchDoesNotHoldIsNotReported() throws OpenFlowException {
        install(adding(slot(1, 1)));
        var _ = reader.readAll();
        reader.onChange(adding(slot(1, 2)));
        assertEquals(List.of(slot(1, 1)), reader.read(new TreeSet<>(Set.of(1))).flows());
    }

    @Test
    void externalModificationShowsInTheNextRead() throws OpenFlowException {
        install(adding(slot(1, 1), slot(2, 1)));
        var _ = reader.readAll();
        ovs.ofctl("mod-flows", "table=11,actions=set_field:2->reg2");
        assertEquals(List.of(slot(1, 2)), reader.read(new TreeSet<>(Set.of(1))).flows());
        assertEquals(List.of(slot(1, 2), slot(2, 2)), reader.readAll().flows());
    }

    @Test
    void flowCountRevealsAnUnreportedAddition() throws OpenFlowException {
        commitUnnoticed(adding(slot(1, 1)));
        assertEquals(List.of(slot(1, 1)), reader.readAll().flows());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 40})
    void blockDumpsRevealAnUnreportedModification(int pool) throws OpenFlowException {
        install(adding(slot(1, 1), slot(40, 1)));
        var _ = reader.readAll();
        commitUnnoticed(adding(slot(pool, 2)));
        for (int read = 0; read < 2 * AuditPlan.AUDITS_PER_BLOCK; read++) {
            var _ = reader.readAll();
        }
        assertTrue(reader.readAll().flows().contains(slot(pool, 2)));
    }

    @Test
    void countersOfIdleTablesAreReadAgainAfterAPacket() throws OpenFlowException {
        var ingress = new Flow(
                new FlowKey(0, 50, Match.of()), Cookie.OWNER, List.of(new Instruction.GotoTable(SlotFlows.TABLE)));
        var drop = new Flow(
                new FlowKey(SlotFlows.TABLE, 50, Match.of().with(Field.ETH_TYPE, 0x1234)), Cookie.ofPool(1), List.of());
        install(adding(ingress, drop, slot(1, 1)));
        for (int read = 0; read < 4; read++) {
            var _ = reader.readAll();
        }
        ovs.ofctl("packet-out", "in_port=controller packet=0200000000010200000000021234 actions=table");
        assertEquals(new InstalledFlow(drop, 1, 14), reader.readAll().own().get(drop.key()));
        assertEquals(1, fullDumps);
    }
}
