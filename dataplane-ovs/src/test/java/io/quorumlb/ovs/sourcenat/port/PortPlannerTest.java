package io.quorumlb.ovs.sourcenat.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.sourcenat.PortReuse;
import io.quorumlb.ovs.pipeline.sourcenat.PortReuseFlows;
import io.quorumlb.ovs.sourcenat.port.PortShortage.Remedy;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatNatController;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PortPlannerTest {
    private static final int POOL = 7;
    private static final int MEMBER = 71;
    private static final int WEB = 1;
    private static final int DNS = 2;
    private static final int PORTS = 64_512;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final Duration HOLD = ConntrackTimeouts.MEMBER_TIME_WAIT;
    private static final Map<Integer, PortReuse> SHORT_DNS =
            Map.of(PortReuseFlows.NO_LISTENER, PortReuse.SHORT_TIMEOUT, DNS, PortReuse.SHORT_TIMEOUT);

    private final PortPlanner planner = new PortPlanner();
    private final List<ServedListener> listeners =
            new ArrayList<>(List.of(listener(WEB, Protocol.TCP, 80), listener(DNS, Protocol.UDP, 53)));
    private PortSupply supply = new PortSupply(PORTS, HOLD, true, Long.MAX_VALUE);
    private DatapathType datapath = DatapathType.SYSTEM;
    private int sources = 1;
    private long lasting;

    // The clock wraps during each test.
    private long now = Long.MAX_VALUE - 3 * SECOND;

    private static ServedListener listener(int id, Protocol protocol, int port) {
        return TestIntents.listener(id, POOL, FlatFixture.vip(IpFamily.IPV4), Traffic.port(protocol, port));
    }

    /** Opens connections through a listener for some seconds, and returns the last plan. */
    private SortedMap<Integer, PortReuse> run(int listener, long perSecond, int seconds) {
        SwitchIntent intent = FlatFixture.withSegment(
                        FlatFixture.intent(
                                1,
                                listeners,
                                List.of(FlatFixture.pool(POOL, Forwarding.SOURCE_NAT, IpFamily.IPV4, 8080, 1))),
                        segment -> segment.withSources(IntStream.rangeClosed(1, sources)
                                .mapToObj(number -> FlatFixture.gateway(IpFamily.IPV4, number))
                                .collect(Collectors.toCollection(TreeSet::new))))
                .withDatapath(datapath);
        var rules = new SourceNatRules(intent, FlatNatController.TIMEOUTS, new TreeMap<>(), true);
        var destinations = new Destinations(intent);
        var key = new OpenConnections.Key(MEMBER, listener);
        SortedMap<Integer, PortReuse> plan = new TreeMap<>();
        for (int second = 0; second < seconds; second++) {
            now += SECOND;
            Map<Destination, Long> open = destinations.sum(Map.of(key, lasting));
            planner.record(supply, now - SECOND, now, destinations.sum(Map.of(key, perSecond)), open);
            plan = planner.plan(rules, destinations, supply, open, now);
        }
        return plan;
    }

    private List<Remedy> remedies() {
        return planner.shortages().stream().map(PortShortage::remedy).toList();
    }

    @Test
    void nothingChangesAtTheRatesThatNeedNoReuse() {
        assertEquals(Map.of(), run(WEB, 540, 300));
        assertEquals(Map.of(), run(DNS, 430, 300));
        assertEquals(List.of(), remedies());
    }

    @Test
    void floodGetsAnchorsAtOnceAndLosesTimestampsBeforeThePortsAreCrowded() {
        assertEquals(Map.of(WEB, PortReuse.ANCHORS), run(WEB, 5000, 1));
        assertEquals(Map.of(WEB, PortReuse.ANCHORS), run(WEB, 5000, 4));
        assertEquals(Map.of(WEB, PortReuse.RETRY_WITHOUT_TIMESTAMP), run(WEB, 5000, 1));
        assertEquals(Map.of(WEB, PortReuse.RETRY_WITHOUT_TIMESTAMP), run(WEB, 5000, 200));
        assertEquals(List.of(), remedies());

        assertEquals(Map.of(WEB, PortReuse.RETRY_WITHOUT_TIMESTAMP), run(WEB, 0, 55), "the ports are still held");
        assertEquals(Map.of(), run(WEB, 0, 45));
    }

    @Test
    void reconnectStormKeepsItsTimestamps() {
        lasting = 15_000;
        assertEquals(Map.of(WEB, PortReuse.ANCHORS), run(WEB, 5000, 3));
        assertEquals(Map.of(), run(WEB, 5, 35));
    }

    @Test
    void lastingConnectionsCountAsTakenPorts() {
        lasting = 30_000;
        assertEquals(Map.of(WEB, PortReuse.RETRY_WITHOUT_TIMESTAMP), run(WEB, 300, 60));
        assertEquals(List.of(), remedies());

        lasting = 50_000;
        assertEquals(Map.of(), run(WEB, 5, 120), "eviction would free nothing");
        assertEquals(List.of(Remedy.MORE_MEMBERS), remedies());
    }

    @Test
    void oldKernelKeepsTimestampsAndWarnsBeforeThePortsRunOut() {
        supply = new PortSupply(PORTS, HOLD, false, Long.MAX_VALUE);
        assertEquals(Map.of(WEB, PortReuse.ANCHORS), run(WEB, 700, 200));
        assertEquals(List.of(Remedy.NEWER_KERNEL), remedies());
        assertEquals(700.0 * HOLD.toSeconds() / PORTS, planner.usage(), 0.02);

        var _ = run(WEB, 0, 3000);
        assertEquals(List.of(Remedy.NEWER_KERNEL), remedies());
        var _ = run(WEB, 0, 700);
        assertEquals(List.of(), remedies());
    }

    @Test
    void oneClientThatReusesItsPortsKeepsItsTimestampsAndCausesNoWarning() {
        for (boolean evicts : List.of(true, false)) {
            supply = new PortSupply(PORTS, HOLD, evicts, 14_000);
            assertEquals(Map.of(WEB, PortReuse.ANCHORS), run(WEB, 5000, 100));
            assertEquals(List.of(), remedies());
        }
    }

    @Test
    void secondSourceAddressEndsTheShortage() {
        supply = new PortSupply(PORTS, HOLD, false, Long.MAX_VALUE);
        var _ = run(WEB, 900, 100);
        sources = 2;
        assertEquals(Map.of(), run(WEB, 900, 100));
        assertEquals(List.of(), remedies());
    }

    @Test
    void listenersOfOneMemberPortAreCountedTogetherAndChangedTogether() {
        listeners.add(listener(3, Protocol.TCP, 81));
        var _ = run(WEB, 4000, 6);
        assertEquals(
                Map.of(WEB, PortReuse.RETRY_WITHOUT_TIMESTAMP, 3, PortReuse.RETRY_WITHOUT_TIMESTAMP), run(3, 4000, 3));
    }

    @Test
    void repliesTryTheShortZonesForLongerThanRequestsUseThem() {
        assertEquals(SHORT_DNS, run(DNS, 5000, 6));
        assertEquals(5000.0 * 5 / PORTS, planner.usage(), 0.01);

        SortedMap<Integer, PortReuse> plan = run(DNS, 0, 1);
        while (plan.containsKey(DNS)) {
            plan = run(DNS, 0, 1);
        }
        assertEquals(Map.of(PortReuseFlows.NO_LISTENER, PortReuse.SHORT_TIMEOUT), run(DNS, 0, 5));
        assertEquals(Map.of(), run(DNS, 0, 5));
    }

    @Test
    void anotherListenerOfTheMemberPortEndsTheShortTimeout() {
        assertEquals(SHORT_DNS, run(DNS, 5000, 20));
        listeners.add(listener(3, Protocol.UDP, 443));

        assertFalse(run(DNS, 5000, 1).containsKey(DNS));
        assertEquals(List.of(), remedies(), "the short flows hold no ports");
        var _ = run(DNS, 5000, 3);
        assertEquals(List.of(Remedy.SHORTER_UDP_TIMEOUT), remedies());
    }

    @Test
    void userspaceDatapathOnlyWarns() {
        datapath = DatapathType.NETDEV;
        supply = PortSupply.read(datapath);
        assertEquals(Map.of(), run(WEB, 5000, 20));
        assertEquals(Map.of(), run(DNS, 5000, 20));
        assertEquals(List.of(Remedy.KERNEL_DATAPATH, Remedy.KERNEL_DATAPATH), remedies());
    }

    @Test
    void inheritedSettingsLastUntilTheHistoryIsFullUnlessTheirListenerHasChanged() {
        planner.inherit(
                new TreeMap<>(
                        Map.of(WEB, PortReuse.RETRY_WITHOUT_TIMESTAMP, DNS, PortReuse.ANCHORS, 9, PortReuse.ANCHORS)),
                now);
        assertEquals(Map.of(WEB, PortReuse.RETRY_WITHOUT_TIMESTAMP), run(WEB, 0, 100));
        assertEquals(Map.of(), run(WEB, 0, 30));
    }
}
