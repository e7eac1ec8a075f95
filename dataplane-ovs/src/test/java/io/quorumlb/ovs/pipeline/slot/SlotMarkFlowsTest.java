package io.quorumlb.ovs.pipeline.slot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.hash.Corpus;
import io.quorumlb.ovs.hash.SlotFormula;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.install.PacketTracer;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.RetainedFlows;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.admission.SegmentClientPacketsTest;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.priority.SlotFunctionPriority;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.DualStackLab;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlotMarkFlowsTest {
    private static final SwitchIntent INTENT =
            SegmentClientPacketsTest.intent().withSlotFunction(SlotFunction.PACKET_MARK);

    private static Set<Integer> markedPorts(List<Flow> flows) {
        return flows.stream()
                .flatMap(flow -> SlotMarkFlows.portOf(flow.key()).stream())
                .collect(Collectors.toSet());
    }

    private static SwitchIntent inMode(Forwarding mode) {
        return INTENT.withPools(
                INTENT.pools().stream().map(pool -> pool.with(mode)).toList());
    }

    @Test
    void segmentsAreMarkedOnlyIfTheirClientsAreServed() {
        assertEquals(Set.of(DualStackFixture.UPLINK), markedPorts(Pipeline.flows(inMode(Forwarding.NAT))));
        assertEquals(
                Set.of(DualStackFixture.UPLINK, DualStackFixture.P2, DualStackFixture.P3),
                markedPorts(Pipeline.flows(inMode(Forwarding.DIRECT))));
    }

    @Test
    void retainedListenersKeepTheirPortsMarked() {
        SwitchIntent before = inMode(Forwarding.NAT);
        List<Flow> desired = Pipeline.flows(before.withListeners(List.of()));
        assertEquals(Set.of(), markedPorts(desired));
        var retained = new RetainedFlows(new TreeSet<>(), before.listeners());
        assertEquals(Set.of(DualStackFixture.UPLINK), markedPorts(retained.merge(desired, Pipeline.flows(before))));
    }

    @Test
    @Tag("slow")
    void switchComputesSixteenBitsForAllHashFieldsAndProtocols(@TempDir Path directory) throws DatapathException {
        try (var ovs = new PrivateSwitch(directory)) {
            var bridge = new OvsBridge(directory, PrivateSwitch.BRIDGE, Duration.ofMinutes(1), Duration.ofMinutes(1));
            try (var datapath = new OvsDatapath(
                    bridge, new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK), SwitchWatcher.none(), Optional::empty)) {
                ovs.ofctl("add-flow", "actions=goto_table:10");
                for (HashFields hash : HashFields.values()) {
                    datapath.install(FlowDelta.between(datapath.readBack().ownFlows(), largestTable(hash)));
                    for (Tuple ports : Corpus.tuples(12)) {
                        for (Tuple tuple : List.of(
                                ports, new Tuple(ports.source(), ports.destination(), DualStackLab.PROTOCOL, 0, 0))) {
                            assertEquals(
                                    OptionalInt.of(
                                            SlotFormula.slot(SlotFunction.PACKET_MARK, hash, tuple, 1, Corpus.SLOTS)),
                                    new PacketTracer(bridge)
                                            .trace(INTENT, tuple)
                                            .slot(),
                                    hash + " " + tuple);
                        }
                    }
                }
            }
        }
    }

    /** Returns table 10 for a listener of all protocols in each family. */
    private static List<Flow> largestTable(HashFields hash) {
        List<Flow> flows = new ArrayList<>();
        for (IpFamily family : IpFamily.values()) {
            SlotMarkFlows.forEachFlow(
                    SlotFunctionPriority.OWN_POOL,
                    Match.of(),
                    TestIntents.listener(1, 1, DualStackFixture.vip(family, 1), new Traffic.Everything()),
                    hash,
                    Corpus.SLOTS,
                    (key, actions) ->
                            flows.add(new Flow(key, Cookie.OWNER, List.of(new Instruction.ApplyActions(actions)))));
        }
        return flows;
    }
}
