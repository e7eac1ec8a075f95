package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.datapath.KernelConntrack;
import io.quorumlb.linux.nftables.TimestampRemoval;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.sourcenat.port.Destination;
import io.quorumlb.ovs.sourcenat.port.PortShortage;
import io.quorumlb.ovs.sourcenat.port.PortSupply;
import io.quorumlb.ovs.sourcenat.port.SourcePortThread;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNatController;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The node believes that it has only a few source ports, so that a few connections crowd them. */
public class PortReusePacketsTest extends ThreeNodeFixture {
    private static final int FEW_PORTS = 8;
    private static final int DNS = 53;
    private static final int DNS_LISTENER = 4;
    private static final int DNS_MEMBER_PORT = 5353;
    private static final int CLOSED_PORT = 5354;
    private static final ConntrackZones ZONES = new ConntrackZones.Unconfigured();

    @SuppressWarnings("NullAway.Init") // set by each test
    private SourcePortThread ports;

    @SuppressWarnings("NullAway.Init") // set by each test
    private SwitchIntent first;

    @BeforeAll
    static void serveDns() {
        net.members().forEach(member -> member.serve(DNS_MEMBER_PORT));
    }

    @AfterEach
    void stopReuse() throws DatapathException {
        ports.close();
        if (PrivateSwitch.onKernel()) {
            var _ = net.node(1).host().namespace().call(() -> {
                net.node(1).datapath().sourcePorts().write(first, new TreeMap<>());
                return true;
            });
        }
    }

    private void start(ServedPool pool, int dnsMemberPort) throws DatapathException {
        change(pool, dnsMemberPort);
        startThread();
    }

    private void change(ServedPool pool, int dnsMemberPort) throws DatapathException {
        List<ServedListener> listeners = new ArrayList<>(listeners(POOL).subList(0, 2));
        listeners.add(TestIntents.listener(
                DNS_LISTENER,
                POOL,
                vip(),
                new Traffic.Ports(Protocol.UDP, new PortRange(DNS, DNS), OptionalInt.of(dnsMemberPort))));
        serve(listeners, pool);
        first = intent(1, listeners, List.of(pool));
    }

    private void startThread() {
        var rules = Optional.of(new SourceNatRules(first, FlatNatController.TIMEOUTS, new TreeMap<>(), true));
        ports = net.node(1)
                .host()
                .namespace()
                .call(() -> SourcePortThread.start(
                        net.node(1).datapath().sourcePorts(),
                        () -> rules,
                        Optional::empty,
                        type -> PortSupply.read(type).withPorts(FEW_PORTS)));
        Conditions.await(() -> ports.status().usage().isPresent());
    }

    private void repeatUntil(Runnable traffic, Predicate<SourcePortThread.Status> condition) {
        Conditions.await(
                () -> {
                    traffic.run();
                    return condition.test(ports.status());
                },
                () -> ports.status().toString());
    }

    private void crowdTcp() {
        PortReuse expected =
                KernelConntrack.evictsClosedEntries() ? PortReuse.RETRY_WITHOUT_TIMESTAMP : PortReuse.ANCHORS;
        repeatUntil(
                () -> net.client().finish(connect(net.client(), 80).greeting()),
                status -> status.reuse().get(1) == expected);
    }

    private void crowdDns() {
        repeatUntil(
                () -> query(net.client(), nextPort++, 10, 0.2),
                status -> status.reuse().get(DNS_LISTENER) == PortReuse.SHORT_TIMEOUT);
    }

    private String query(FlatHost client, int clientPort, int bytes, double seconds) {
        return client.result("udp", vip(), DNS, bytes, seconds * FlatNetwork.SLOWNESS, clientPort);
    }

    private static String entries(int zone) {
        return net.node(1).ovs().appctl("dpctl/dump-conntrack", "-s", "zone=" + zone);
    }

    private static boolean hasTimestamps(Connection connection) {
        String filter = "dport = :" + connection.greeting().clientPort();
        return connection.server().namespace().run("ss", "-Htnio", filter).matches("(?s).*\\sts\\s.*");
    }

    @Test
    @Tag(PrivateSwitch.USERSPACE_ONLY)
    void userspaceDatapathReportsTheShortageOfTheBusyMemberPort() throws DatapathException {
        start(pool(1), DNS_MEMBER_PORT);

        repeatUntil(
                () -> net.client().finish(connect(net.client(), 80).greeting()),
                status -> status.usage().orElse(0) == 1);

        var member = new Destination(FlatFixture.member(family, 1), PORT, Protocol.TCP);
        assertEquals(
                List.of(new PortShortage(member, FEW_PORTS, FEW_PORTS, PortShortage.Remedy.KERNEL_DATAPATH)),
                ports.status().shortages());
        assertEquals(Map.of(), ports.status().reuse());
    }

    @ParameterizedTest
    @EnumSource
    @EnabledIfSystemProperty(named = "quorumlb.datapath", matches = "system")
    void crowdedListenerKeepsAClientsSourcePortAndItsConnectionsSurviveAFailover(IpFamily tested)
            throws DatapathException {
        family = tested;
        start(pool(1), DNS_MEMBER_PORT);
        // Another client has the port, so Linux draws one at random for the client under test.
        int clientPort = nextPort++;
        Connection before = connect(net.farClient(), 80, clientPort);
        assertTrue(hasTimestamps(before));
        crowdTcp();

        Connection closed = connect(net.client(), 80, clientPort);
        Conditions.await(() -> !entries(ZONES.memberSide()).contains("sport=%d,dport=0".formatted(clientPort)));
        closed.server().hangUp(closed.greeting());
        net.client().finish(closed.greeting());
        net.client().reset(closed.greeting());
        Connection again = connect(net.client(), 80, clientPort);

        assertEquals(closed.greeting().clientPort(), again.greeting().clientPort());
        assertTrue(hasTimestamps(again));
        awaitCopied(connect(net.client(), 80));
        steer(2, 3);
        assertEquals(FlatHost.OK, again.echo(100_000));
        assertEquals(FlatHost.OK, before.echo(100_000));
    }

    @Test
    @EnabledIfSystemProperty(named = "quorumlb.datapath", matches = "system")
    void restartedControllerKeepsTheSettingsAndRepairsAFlushedFirewall() throws DatapathException {
        start(pool(2), DNS_MEMBER_PORT);
        crowdTcp();
        SortedMap<Integer, PortReuse> settings = ports.status().reuse();
        long written = net.node(1).datapath().flowModsSent();
        ports.close();
        Namespace host = net.node(1).host().namespace();
        if (KernelConntrack.evictsClosedEntries()) {
            host.run("nft", "delete", "table", "netdev", "quorumlb_timestamps");
        }

        startThread();

        assertEquals(settings, ports.status().reuse());
        assertEquals(written, net.node(1).datapath().flowModsSent());
        assertEquals(KernelConntrack.evictsClosedEntries(), host.call(TimestampRemoval::isLoaded));
    }

    @ParameterizedTest
    @EnumSource
    @EnabledIfSystemProperty(named = "quorumlb.datapath", matches = "system")
    void crowdedDnsListenerHasShortFlowsThatLeaveALostMember(IpFamily tested) throws DatapathException {
        family = tested;
        start(pool(1), DNS_MEMBER_PORT);
        int otherPort = nextPort++;
        String otherFlow = datagram(otherPort);
        crowdDns();

        int clientPort = nextPort++;
        String response = query(net.farClient(), clientPort, 10, 20);
        assertTrue(response.contains(net.member(1).name()), response);
        Matcher entry = Pattern.compile("sport=%d,.*timeout=(\\d+)".formatted(clientPort))
                .matcher(entries(ZONES.shortMemberSide()));
        // On a slow host the entry may have expired already.
        assertTrue(!entry.find() || Integer.parseInt(entry.group(1)) <= ShortZoneFlows.TIMEOUT.toSeconds());
        assertFalse(entries(ZONES.memberSide()).contains("sport=%d,".formatted(clientPort)));
        assertEquals(otherFlow, datagram(otherPort));

        // The client never pauses for long enough to let its flow expire.
        var asking = Thread.ofVirtual()
                .start(() -> Conditions.await(() -> query(net.farClient(), clientPort, 10, 0.1)
                        .contains(net.member(2).name())));
        change(TrackingFixture.losing(drained(), List.of(MEMBER_1), List.of(MEMBER_1)), DNS_MEMBER_PORT);
        assertTrue(assertDoesNotThrow(() -> asking.join(Await.HANG)));
        assertTrue(query(net.farClient(), clientPort, 10, 20)
                .contains(net.member(2).name()));
    }

    @Test
    @EnabledIfSystemProperty(named = "quorumlb.datapath", matches = "system")
    void deletedTimeoutPolicyIsRestored() throws DatapathException {
        start(pool(1), DNS_MEMBER_PORT);
        crowdDns();
        PrivateSwitch ovs = net.node(1).ovs();
        ovs.vsctl("del-zone-tp", "system", "zone=" + ZONES.shortMemberSide());
        Conditions.await(() -> ovs.list("list-zone-tp", "system")
                .lines()
                .anyMatch(zone -> zone.contains(":" + ZONES.shortMemberSide()) && zone.contains("udp_single=5")));
    }

    @ParameterizedTest
    @EnumSource
    @EnabledIfSystemProperty(named = "quorumlb.datapath", matches = "system")
    void shortFlowsGetIcmpErrorsInBothDirectionsAndFragments(IpFamily tested) throws DatapathException {
        family = tested;
        start(pool(2), DNS_MEMBER_PORT);
        crowdDns();
        net.limitPathToFarClient(family, 1300);

        // The first response is too big. The member learns that, and fragments a later one.
        Conditions.await(() -> query(net.farClient(), nextPort++, 1400, 0.5)
                .contains(net.member(2).name()));
        String route = net.member(2)
                .namespace()
                .run("ip", "route", "get", FlatFixture.gateway(family, 1).toString());
        assertTrue(route.contains("mtu 1300"), route);

        net.limitPathToFarClient(family, 1500);
        change(pool(2), CLOSED_PORT);
        assertEquals(FlatHost.REFUSED, query(net.client(), nextPort++, 10, 20));
        assertEquals(PortReuse.SHORT_TIMEOUT, ports.status().reuse().get(DNS_LISTENER));
    }
}
