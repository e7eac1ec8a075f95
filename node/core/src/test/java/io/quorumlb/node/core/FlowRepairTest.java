package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.core.install.state.RepairState;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.RepairCounts;
import io.quorumlb.node.core.report.state.SwitchReport;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SwitchDatabase;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** External flow changes, OVSDB configuration problems and switch restarts. */
@Tag("slow")
class FlowRepairTest {
    private static final Duration TICK = Duration.ofMillis(20);
    private static final FlowKey SLOT_17 = slotKey(17);

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver n2 = cluster.node(ClusterFixture.N2);

    private static FlowKey slotKey(int slot) {
        return new FlowKey(
                PipelineTable.SLOTS.id(),
                100,
                Match.of().with(Field.REG0, ClusterFixture.WEB).with(Field.REG1, slot));
    }

    private void alter(FlowKey key) {
        Flow good = Optional.ofNullable(n2.ovs.flows.get(key)).orElseThrow();
        n2.ovs.flows.put(key, new Flow(key, good.cookie(), List.of()));
        n2.deliver(new NodeEvent.FlowsModified());
    }

    private SwitchReport datapath() {
        return n2.report().datapath();
    }

    @Test
    void reportedChangeIsRepairedAtOnceAndCountedByKind() {
        cluster.run(Duration.ofMillis(500));
        n2.ovs.flows.remove(SLOT_17);
        n2.deliver(new NodeEvent.FlowsModified());
        Duration took = cluster.until(() -> n2.ovs.flows.containsKey(SLOT_17), Duration.ofSeconds(5));
        assertTrue(took.compareTo(Duration.ofMillis(300)) < 0, took::toString);
        cluster.run(Duration.ofSeconds(3));
        alter(slotKey(18));
        cluster.run(Duration.ofSeconds(3));
        var stray = new Flow(
                new FlowKey(PipelineTable.SLOTS.id(), 200, Match.of().with(Field.REG0, ClusterFixture.WEB)),
                Cookie.OWNER | 0xfff,
                List.of());
        n2.ovs.flows.put(stray.key(), stray);
        n2.deliver(new NodeEvent.FlowsModified());
        cluster.run(Duration.ofSeconds(1));
        assertEquals(new RepairCounts(1, 1, 1), datapath().repaired());
        assertEquals(1, n2.logged("repairing 1: deleted cookie=").size());
        assertEquals(1, n2.logged("repairing 1: added cookie=").size());
        assertEquals(1, n2.logged("repairing 1: altered cookie=").size());
        assertFalse(datapath().contested());
        assertEquals(InstallState.CONVERGED, n2.web().state());
    }

    @Test
    void repairOfTheCopyFlowsDoesNotRevealTheTag() {
        SimCluster tagged = SimCluster.converged();
        NodeDriver repairing = tagged.node(ClusterFixture.N2);
        for (int table : List.of(PipelineTable.INGRESS.id(), PipelineTable.SEND_COPY.id())) {
            tagged.forget();
            repairing
                    .ovs
                    .flows
                    .values()
                    .removeIf(flow -> flow.key().table() == table && Cookie.isKind(flow.cookie(), Cookie.Kind.COPY));
            tagged.until(() -> !repairing.logged("nsh_c1").isEmpty(), Duration.ofSeconds(5));
            String published = repairing.logged("nsh_c1") + " " + repairing.report();
            assertFalse(published.contains("76543210") || published.contains("fedcba98"), published);
        }
    }

    @Test
    void notificationWithoutADifferenceCostsOnlyADump() {
        n2.forget();
        for (int i = 0; i < 1000; i++) {
            n2.deliver(new NodeEvent.FlowsModified());
        }
        cluster.run(Duration.ofSeconds(1));
        int readings = n2.wanted(NodeEffect.ReadSwitch.class).size();
        assertTrue(readings >= 1 && readings <= 3, "readings " + readings);
        assertEquals(0, n2.wanted(NodeEffect.ChangeSwitch.class).size());
    }

    @Test
    void repeatedInterferenceIsLoggedOnceThrottledAndItsEndIsLogged() {
        n2.forget();
        for (int i = 0; i < 150; i++) {
            alter(SLOT_17);
            cluster.run(Duration.ofMillis(200));
        }
        int changes = n2.wanted(NodeEffect.ChangeSwitch.class).size();
        assertTrue(changes <= RepairState.BURST + 30 / 2 + 1, "changes in 30 s: " + changes);
        assertTrue(changes >= 10, "changes in 30 s: " + changes);
        assertEquals(
                1, n2.logged("another program keeps changing quorumlb flows").size());
        assertEquals(
                RepairState.SAME_FLOW_MAX,
                n2.logged("another program changed quorumlb flows; repairing").size());
        assertTrue(datapath().contested());
        assertTrue(
                n2.report().problems().stream().anyMatch(problem -> problem.contains("reg1=0x11")),
                n2.report()::toString);
        cluster.run(Duration.ofSeconds(70));
        assertFalse(datapath().contested());
        assertEquals(1, n2.logged("external flow changes have stopped").size());
        assertEquals(List.of(), n2.report().problems());
        assertEquals(InstallState.CONVERGED, n2.web().state());
    }

    @Test
    void manyDifferentFlowsAreSlowedDownToo() {
        n2.forget();
        for (int i = 0; i < 100; i++) {
            alter(slotKey(i));
            cluster.run(Duration.ofMillis(400));
        }
        int changes = n2.wanted(NodeEffect.ChangeSwitch.class).size();
        assertTrue(changes <= RepairState.BURST + 40 / 2 + 1, "changes in 40 s: " + changes);
        cluster.until(() -> cluster.verified(ClusterFixture.FOUR_UP, ClusterFixture.N2), Duration.ofSeconds(5));
        assertEquals(100, datapath().repaired().altered());
    }

    @Test
    void switchRestartIsDetectedAtOnceAndLoggedWithItsDuration() {
        SortedMap<FlowKey, Flow> before = new TreeMap<>(n2.ovs.flows);
        n2.ovs.flows.clear();
        n2.ovs.reachable = false;
        n2.deliver(new NodeEvent.SwitchLost("the switch closed the connection"));
        cluster.run(Duration.ofMillis(200));
        n2.ovs.reachable = true;
        Duration took = cluster.until(
                () -> n2.ovs.flows.equals(before) && n2.web().state() == InstallState.CONVERGED, Duration.ofSeconds(1));
        assertTrue(took.compareTo(Duration.ofMillis(200)) < 0, took::toString);
        assertEquals(1, datapath().restarts());
        assertTrue(datapath().lastOutage().compareTo(Duration.ofMillis(200)) >= 0, datapath()::toString);
        assertTrue(datapath().lastOutage().compareTo(Duration.ofMillis(400)) < 0, datapath()::toString);
        assertEquals(1, n2.logged("Open vSwitch restarted").size());
        assertEquals(
                1,
                n2.logged("switch is forwarding again and its flows are verified down_ms=")
                        .size());
        assertEquals(RepairCounts.NONE, datapath().repaired(), "a new switch is no repair");
        assertEquals(1, n2.state().datapath().outage().losses());
    }

    /** Sorting many flows takes longer than it takes to tell of the connection's end. */
    @Test
    void dumpFromBeforeASwitchRestartVerifiesNothing() {
        SortedMap<FlowKey, Flow> before = new TreeMap<>(n2.ovs.flows);
        n2.forget();
        n2.muted.add(NodeEffect.ReadSwitch.class);
        cluster.until(() -> !n2.wanted(NodeEffect.ReadSwitch.class).isEmpty(), Duration.ofSeconds(3));
        NodeEvent late = n2.ovs.readBack(0);
        n2.muted.clear();
        n2.ovs.flows.clear();
        n2.ovs.reachable = false;
        n2.deliver(new NodeEvent.SwitchLost("the switch closed the connection"));
        n2.deliver(late);
        cluster.run(Duration.ofMillis(200));
        assertEquals(InstallState.NO_SWITCH, n2.web().state());
        assertEquals(List.of(), n2.logged("kept its flows"));
        n2.ovs.reachable = true;
        cluster.until(() -> n2.ovs.flows.equals(before), Duration.ofMillis(200));
        assertEquals(1, datapath().restarts());
        assertEquals(RepairCounts.NONE, datapath().repaired());
    }

    @Test
    void aRestartIsSeenAlthoughAChangeUnderWayHasReachedTheNewSwitch() {
        SortedMap<FlowKey, Flow> before = new TreeMap<>(n2.ovs.flows);
        n2.ovs.flows.keySet().retainAll(List.of(SLOT_17));
        n2.deliver(new NodeEvent.SwitchLost("the switch closed the connection"));
        cluster.until(() -> n2.ovs.flows.equals(before), Duration.ofSeconds(1));
        assertEquals(1, datapath().restarts());
    }

    @Test
    void aSwitchThatWasOnlySilentIsNoRestart() {
        n2.ovs.reachable = false;
        n2.deliver(new NodeEvent.SwitchLost("silence"));
        cluster.run(Duration.ofSeconds(1));
        n2.ovs.reachable = true;
        cluster.until(() -> cluster.verified(ClusterFixture.FOUR_UP, ClusterFixture.N2), Duration.ofSeconds(1));
        cluster.run(TICK);
        assertEquals(0, datapath().restarts());
        assertEquals(Duration.ZERO, datapath().lastOutage());
        assertEquals(1, n2.logged("kept its flows").size());
    }

    private static SwitchDatabase database(String version, String failMode, List<String> controllers) {
        return new SwitchDatabase(
                version,
                Optional.of(new SwitchDatabase.Bridge(
                        "br-lb", "netdev", failMode, controllers, new TreeSet<>(), new TreeMap<>())),
                new TreeMap<>(),
                new TreeMap<>());
    }

    @Test
    void databaseProblemAndItsEndAreLoggedOnce() {
        n2.deliver(new NodeEvent.DatabaseRead(database("3.1.0", "secure", List.of())));
        cluster.run(TICK);
        assertEquals("3.1.0", datapath().version());
        assertEquals("netdev", datapath().datapathType());
        assertEquals(List.of(), n2.report().problems());
        for (int i = 0; i < 3; i++) {
            n2.deliver(new NodeEvent.DatabaseRead(database("3.1.0", "", List.of("tcp:10.0.0.9:6653"))));
            cluster.run(TICK);
        }
        assertEquals(1, n2.logged("fail_mode must be secure but is not set").size());
        assertEquals(
                1,
                n2.logged("has the OpenFlow controller tcp:10.0.0.9:6653 configured")
                        .size());
        assertEquals(2, n2.report().problems().size());
        n2.deliver(new NodeEvent.DatabaseRead(database("3.1.0", "secure", List.of())));
        cluster.run(TICK);
        assertEquals(2, n2.logged("resolved: bridge br-lb").size());
        assertEquals(List.of(), n2.report().problems());
        n2.deliver(new NodeEvent.DatabaseFailed("db.sock: no such file"));
        cluster.run(TICK);
        assertEquals(
                List.of("cannot read OVSDB: db.sock: no such file"), n2.report().problems());
        assertEquals("3.1.0", datapath().version(), "what it said last");
    }

    @Test
    void switchVersionChangeInvalidatesTheKnownFlows() {
        n2.deliver(new NodeEvent.DatabaseRead(database("3.1.0", "secure", List.of())));
        cluster.run(Duration.ofMillis(500));
        n2.forget();
        n2.deliver(new NodeEvent.DatabaseRead(database("3.5.0", "secure", List.of())));
        cluster.run(TICK.multipliedBy(2));
        assertEquals(1, n2.wanted(NodeEffect.ReadSwitch.class).size());
        assertEquals(1, n2.logged("version from=3.1.0 to=3.5.0").size());
        cluster.run(Duration.ofSeconds(1));
        assertEquals(InstallState.CONVERGED, n2.web().state());
        assertEquals(0, n2.wanted(NodeEffect.ChangeSwitch.class).size());
    }
}
