package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.RoutedNetwork;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Operates tunnels on two real one-node clusters, with real packets. A router joins all links: cluster {@code a} shares
 * link 1 with its host, and cluster {@code b} has the dedicated links 2 and 3. Two members are on link 8, a third on link
 * 3, and the client on link 9.
 */
@Tag("slow")
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // start() sets the fields
class TunnelClustersTest {
    /** A member passes at once, and a busy host does not make it fail. */
    private static final String CHECK =
            " --slots 256 --max-moved 100 --monitor tcp --interval 2s --probe-timeout 2s --rise 1 --fall 100";

    private static final int BULK = 20_000;
    private static final int FRAGMENTED = 3000;

    private final Deque<Runnable> cleanups = new ArrayDeque<>();
    private RoutedNetwork network;
    private NamespaceCluster a;
    private NamespaceCluster b;
    private List<FlatHost> members;
    private FlatHost local;
    private FlatHost client;

    /** The host number of the last VIP. Each test has its own VIPs, port and objects. */
    private int number = 100;

    @BeforeAll
    @Timeout(900)
    void start(@TempDir Path directory) throws IOException {
        network = new RoutedNetwork(directory);
        cleanups.push(network::close);
        a = new NamespaceCluster(network.host("a", 1, 11), directory, "10.1.0.11", """
        uplink: {link: lan, nextHop: 10.1.0.1, nextHop6: "fd00:1::1"}
        links: {lan: {shared: eth0}}
        """);
        cleanups.push(a::close);
        createSegment(a, 1);
        FlatHost second = network.host("b");
        network.connect(second, "eth0", 2);
        network.connect(second, "eth1", 3);
        second.namespace().ip("address", "add", "10.4.0.11/32", "dev", "lo");
        b = new NamespaceCluster(second, directory, "10.4.0.11", """
        uplink: {nextHop: 10.2.0.1, nextHop6: "fd00:2::1"}
        links:
          uplink: {physical: eth0, addresses: "10.2.0.11/24 fd00:2::11/64"}
          lan: {physical: eth1, addresses: "10.3.0.11/24 fd00:3::11/64"}
        """);
        cleanups.push(b::close);
        members = List.of(network.host("m1", 8, 21), network.host("m2", 8, 22));
        members.forEach(member -> member.namespace().run("sysctl", "-qw", "net.ipv4.conf.all.rp_filter=1"));
        local = network.host("m3", 3, 23);
        local.namespace().ip("route", "replace", "default", "via", "10.3.0.201");
        client = network.host("client", 9, 51);
        createSegment(b, 3);
    }

    private static void createSegment(NamespaceCluster cluster, int link) {
        String create =
                ("segment create lan 10.N.0.0/24 --prefix6 fd00:N::/64 --gateway n1=10.N.0.201 --gateway n1=fd00:N::201"
                                + " --router 10.N.0.1 --router6 fd00:N::1")
                        .replace("N", String.valueOf(link));
        // A router needs feature level 2, which the new cluster has to commit first.
        cluster.await(create, () -> cluster.attempt(create).status() == 0);
    }

    @AfterAll
    void stop() {
        cleanups.forEach(Runnable::run);
    }

    /** Not every kernel has GRE; {@code make test-kernel} tests it with Linux members. */
    @ParameterizedTest(name = "from link {0}")
    @ValueSource(ints = {1, 3})
    void servesMembersBehindARouter(int link) {
        NamespaceCluster cluster = link == 1 ? a : b;
        String pool = "web" + ++number;
        List<IpAddress> vips = createService(cluster, link, pool, "--tunnel-type vxlan");

        // Both members respond at their own address, and all replies from the VIP come through one router.
        setUp(cluster, pool, members.getFirst());
        awaitServers(cluster, vips.getFirst(), "m1");
        cluster.awaitOutput("member explain %s/m2".formatted(pool), "lacks VIP|at VIP");
        assertEquals(Set.of("m1"), servers(open(vips)));
        members.forEach(member -> setUp(cluster, pool, member));
        awaitServers(cluster, vips.getFirst(), "m1", "m2");

        for (IpAddress vip : vips) {
            Greeting datagram = client.datagram(vip, number, 100);
            assertEquals(
                    List.of(vip, FlatFixture.farClient(vip.family())), List.of(datagram.called(), datagram.client()));
            assertEquals(vip, client.datagram(vip, number, FRAGMENTED).called());
            assertPathMtuDiscovery(vip, 1450);
        }
        assertFragmentedIfAllowed(vips.getFirst());
        String trace = cluster.lbctl("trace tcp 10.9.0.51:4000 %s:%d".formatted(vips.getFirst(), number));
        assertTrue(trace.contains("through vxlan with key 20821 via router 10.%d.0.1".formatted(link)), trace);

        List<Greeting> connections = open(vips);
        assertEquals(Set.of("m1", "m2"), servers(connections));
        cluster.lbctl("member drain %s/m1 --wait installed".formatted(pool));
        awaitServers(cluster, vips.getFirst(), "m2");
        assertAlive(connections);

        cluster.ovs().kill();
        cluster.ovs().restart("lb-vxlan");
        awaitServers(cluster, vips.getFirst(), "m2");
        // m2 joined in a handover, so its connections need conntrack entries, which no peer can restore here.
        assertAlive(connections.stream()
                .filter(connection -> connection.server().equals("m1"))
                .toList());
    }

    /** The client must learn the tunnel's MTU from the VIP, and the member a router's smaller MTU through the tunnel. */
    private void assertPathMtuDiscovery(IpAddress vip, int mtu) {
        String back = FlatFixture.farClient(vip.family()).toString();
        network.router().ip("route", "replace", back, "dev", "link9", "mtu", "lock", "1300");
        members.forEach(
                member -> member.namespace().run("sh", "-c", "ip -4 route flush cache; ip -6 route flush cache"));
        assertEquals(FlatHost.OK, client.echo(client.connect(vip, number), BULK));
        String route = client.namespace().ip("route", "get", vip.toString());
        assertTrue(route.contains("mtu " + mtu), route);
        network.router().ip("route", "delete", back);
    }

    private void assertFragmentedIfAllowed(IpAddress vip) {
        client.namespace().run("sh", "-ec", "sysctl -qw net.ipv4.ip_no_pmtu_disc=1; ip route flush cache");
        assertEquals(vip, client.datagram(vip, number, 1472).called());
        client.namespace().run("sysctl", "-qw", "net.ipv4.ip_no_pmtu_disc=0");
    }

    @Test
    @Tag("long")
    void restartedControllerChangesNoFlow() throws IOException {
        String pool = "web" + ++number;
        IpAddress vip = createService(a, 1, pool, "--tunnel-key 7").getFirst();
        members.forEach(member -> setUp(a, pool, member));
        awaitServers(a, vip, "m1", "m2");
        long stopped = System.nanoTime();
        a.restartController();
        a.awaitOutput("status", pool + "-4tcp .*(?i:serving)");
        double seconds = (System.nanoTime() - stopped) / 1e9;
        List<Double> ages = Pattern.compile("duration=([0-9.]+)")
                .matcher(a.ovs().ofctl("dump-flows", "table=130"))
                .results()
                .map(age -> Double.valueOf(age.group(1)))
                .toList();
        assertTrue(Collections.min(ages) >= seconds, () -> ages + " after " + seconds);
    }

    /** The member without the VIP routes its probes back to the node, which must not respond in its place. */
    @ParameterizedTest
    @ValueSource(strings = {"{type: icmp}", "{type: dns, port: 53, dnsName: web.test}"})
    @Tag("long")
    void checksDiscoveredMembersThroughTheTunnel(String monitor, @TempDir Path directory) throws IOException {
        String pool = "web" + ++number;
        IpAddress vip = FlatFixture.address(IpFamily.IPV4, 1, number);
        members.forEach(member -> member.serve(number));
        Path manifest = Files.writeString(
                directory.resolve("pool.yaml"),
                "pools: [{name: %s, forwarding: tunnel, dns: 'web.test:%d', monitor: %s}]"
                        .formatted(pool, number, monitor));
        a.lbctl("apply -f " + manifest);
        createListeners(a, pool, vip, "");
        members.forEach(member -> setUp(a, pool, member));
        Namespace routing = members.getFirst().namespace();
        routing.ip("address", "flush", "to", vip + "/32");
        routing.run("sh", "-ec", "sysctl -qw net.ipv4.ip_forward=1; ip address replace 192.0.2.1/32 dev lbvxlan20821");
        String dnsmasq =
                "dnsmasq -d -C /dev/null --no-resolv --host-record=web.test,10.8.0.21 --host-record=web.test,10.8.0.22";
        Process server = new ProcessBuilder(members.getLast().namespace().inside(dnsmasq.split(" ", -1))).start();
        try {
            a.lbctl("pool set %s --dns-server 10.8.0.22 --dns-segment lan".formatted(pool));
            awaitServers(a, vip, "m2");
            a.awaitOutput("member explain %s/dns-10.8.0.21-%d".formatted(pool, number), "lacks VIP|at VIP");
        } finally {
            server.destroyForcibly().onExit().join();
            routing.run("sysctl", "-qw", "net.ipv4.ip_forward=0");
        }
    }

    @Test
    void sourceNatPoolOverflowsToAnotherCluster() {
        assertOverflows("source-nat", "gre", "nat");
    }

    @Test
    @Tag("long")
    void statelessPoolOverflowsToAnotherCluster() {
        assertOverflows("tunnel", "vxlan", "source-nat");
    }

    private void assertOverflows(String sender, String type, String receiver) {
        String pool = "web" + ++number;
        IpAddress vip = createOverflow(pool, sender, type, receiver);
        Greeting own = client.connect(vip, number);
        a.lbctl("member drain %s/m1 --wait installed".formatted(pool));
        awaitServers(a, vip, "m3");
        Greeting overflowed = client.connect(vip, number);
        assertEquals(
                receiver.equals("nat") ? "10.9.0.51" : "10.3.0.201",
                overflowed.client().toString());
        assertEquals(FlatHost.OK, client.echo(overflowed, BULK));
        // A handover first learns the UDP flows, which keep their member.
        a.await("UDP overflow", () -> client.datagram(vip, number, 100).server().equals("m3"));
        assertEquals("m3", client.datagram(vip, number, FRAGMENTED).server());
        assertAlive(List.of(own));
        a.lbctl("trace tcp 10.9.0.51:4000 %s:%d".formatted(vip, number));
        b.awaitOutput("status", pool + "-4tcp-overflow .*(?i:serving)");

        a.lbctl("member enable %s/m1".formatted(pool));
        awaitServers(a, vip, "m1");
        assertAlive(List.of(own, overflowed));
    }

    @Test
    void acceptsOnlyItsSendersAndSendsNothingBack() {
        String pool = "web" + ++number;
        IpAddress vip = createOverflow(pool, "source-nat", "vxlan", "source-nat");
        a.lbctl("member drain %s/m1 --wait installed".formatted(pool));
        awaitServers(a, vip, "m3");
        String listener = pool + "-4tcp-overflow";

        b.lbctl("lb set %s --overflow-from 10.1.0.202".formatted(listener));
        b.await(
                "rejection",
                () -> !b.ovs()
                        .ofctl("dump-flows", "ip,nw_src=10.1.0.202")
                        .lines()
                        .skip(1)
                        .toList()
                        .isEmpty());
        b.await(
                "silence",
                () -> Stream.generate(() -> client.attempt(vip, number))
                        .limit(3)
                        .allMatch(FlatHost.TIMEOUT::equals));
        b.lbctl("lb set %s --overflow-from 10.1.0.0/24".formatted(listener));
        awaitServers(a, vip, "m3");

        b.lbctl("prefix-list create clients 10.9.0.0/24");
        b.lbctl("listener set %s --deny-list clients".formatted(listener));
        b.await(
                "filtered overflow",
                () -> client.attempt(vip, number).equals(FlatHost.TIMEOUT)
                        && b.ovs()
                                .ofctl("dump-flows", "table=121")
                                .matches("(?s).*n_packets=[1-9][^\n]*10.9.0.0/24.*"));
        b.lbctl("listener set %s --no-deny-list".formatted(listener));
        awaitServers(a, vip, "m3");

        // A healthy tunnel fallback serves the clients that reach b by a route, but no overflow.
        String onward = pool + "-onward";
        b.lbctl("pool create " + onward + " --forwarding tunnel" + CHECK);
        Stream.of(listener, pool + "-4udp-overflow")
                .forEach(name -> b.lbctl("listener set %s --when-empty pool=%s".formatted(name, onward)));
        setUp(b, onward, members.getLast());
        addMember(b, onward, "m2", "10.8.0.22", "serving");
        b.lbctl("member drain %s/m3 --wait installed".formatted(pool));
        b.await(
                "counted drops",
                () -> client.attempt(vip, number).equals(FlatHost.TIMEOUT)
                        && b.ovs()
                                .ofctl("dump-flows", "table=130,tun_dst=254.176.0.1")
                                .matches("(?s).*n_packets=[1-9].*"));
        assertEquals(FlatHost.TIMEOUT, client.result("udp", vip, number, FRAGMENTED, 1));
        network.router().ip("route", "add", vip.toString(), "via", "10.2.0.11");
        awaitServers(b, vip, "m2");
    }

    /** Lets m1 serve a VIP of cluster a, and m3 its overflow in cluster b, which runs the commands that a prints. */
    private IpAddress createOverflow(String pool, String sender, String type, String receiver) {
        IpAddress vip = FlatFixture.address(IpFamily.IPV4, 1, number);
        String remote = pool + "-remote";
        Stream.concat(members.stream(), Stream.of(local)).forEach(member -> member.serve(number));
        a.lbctl("pool create %s --forwarding %s".formatted(pool, sender) + CHECK);
        a.lbctl("pool create %s --forwarding tunnel --tunnel-type %s".formatted(remote, type) + CHECK);
        createListeners(a, pool, vip, " --when-empty pool=" + remote);
        setUp(a, pool, members.getFirst());
        addMember(a, pool, "m1", "10.8.0.21", "serving");
        b.lbctl("pool create %s --forwarding %s".formatted(pool, receiver) + CHECK);
        addMember(b, pool, "m3", "10.3.0.23", "serving");
        a.lbctl("pool member-setup %s --cluster".formatted(remote))
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> b.lbctl(line.substring("lbctl ".length())));
        addMember(a, remote, "b1", "10.3.0.201", "serving");
        awaitServers(a, vip, "m1");
        return vip;
    }

    private List<IpAddress> createService(NamespaceCluster cluster, int link, String pool, String options) {
        List<IpAddress> vips = Stream.of(IpFamily.values())
                .map(family -> FlatFixture.address(family, link, number))
                .toList();
        members.forEach(member -> member.serve(number));
        cluster.lbctl("pool create %s --forwarding tunnel %s".formatted(pool, options) + CHECK);
        vips.forEach(vip -> createListeners(cluster, pool, vip, ""));
        addMember(cluster, pool, "m1", "10.8.0.21", "committed");
        addMember(cluster, pool, "m2", "10.8.0.22", "committed");
        return vips;
    }

    private void createListeners(NamespaceCluster cluster, String pool, IpAddress vip, String options) {
        for (String protocol : List.of("tcp", "udp")) {
            cluster.lbctl("listener create %1$s-%2$d%3$s %4$s --protocol %3$s --port %5$d --pool %1$s --fragments on"
                            .formatted(pool, vip.family() == IpFamily.IPV4 ? 4 : 6, protocol, vip, number)
                    + options);
        }
    }

    private void addMember(NamespaceCluster cluster, String pool, String name, String address, String wait) {
        cluster.lbctl("member create %s %s:%d --pool %s --wait %s".formatted(name, address, number, pool, wait));
    }

    private static void setUp(NamespaceCluster cluster, String pool, FlatHost member) {
        member.namespace().run("sh", "-c", cluster.lbctl("pool member-setup " + pool));
    }

    /** Waits until the last 24 new connections have reached exactly these servers. */
    private void awaitServers(NamespaceCluster cluster, IpAddress vip, String... expected) {
        List<String> reached = new ArrayList<>();
        cluster.await("connections to " + List.of(expected), () -> {
            Stream.generate(() -> client.attempt(vip, number).split(" ", -1))
                    .limit(12)
                    .takeWhile(words -> words.length > 1)
                    .forEach(words -> {
                        client.result("close", words[0]);
                        reached.addFirst(words[1]);
                    });
            return reached.size() >= 24 && Set.copyOf(reached.subList(0, 24)).equals(Set.of(expected));
        });
    }

    private List<Greeting> open(List<IpAddress> vips) {
        return vips.stream()
                .flatMap(vip ->
                        Stream.generate(() -> client.connect(vip, number)).limit(15))
                .toList();
    }

    private static Set<String> servers(List<Greeting> connections) {
        return connections.stream().map(Greeting::server).collect(Collectors.toSet());
    }

    private void assertAlive(List<Greeting> connections) {
        connections.forEach(connection -> assertEquals(FlatHost.OK, client.echo(connection, 10), connection::toString));
    }
}
