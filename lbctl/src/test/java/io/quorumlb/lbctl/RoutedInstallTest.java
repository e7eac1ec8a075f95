package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.RoutedNetwork;
import io.quorumlb.testing.Manual;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's commands and configurations for hosts in different racks, with real processes and packets. Each rack
 * has a leaf with BIRD, and each host a stateful firewall. The test stands in for the packages and for systemd.
 */
@Tag("slow")
@Tag("long")
@Timeout(1800)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // start() sets the fields
class RoutedInstallTest {
    private static final String GUIDE = "getting-started/install-routed.md";
    private static final IpAddress VIP = IpAddress.parse("203.0.113.10");
    private static final Pattern ROUTED_CODE =
            Pattern.compile("peer-tunnel-broken|gateway-unrouted|routed-setup-incomplete");

    private final Deque<Runnable> cleanups = new ArrayDeque<>();
    private final List<RoutedNetwork> racks = new ArrayList<>();
    private final List<InstalledHost> hosts = new ArrayList<>();
    private Path directory;
    private Namespace spine;
    private FlatHost client;
    private InstalledHost n1;

    @BeforeAll
    @Timeout(1800)
    void start(@TempDir Path temporary) throws IOException {
        List.of("bird", "birdc", "nft").forEach(Prerequisites::program);
        directory = temporary;
        RoutedNetwork core = network("spine");
        spine = core.router();
        client = core.host("client", 9, 10);
        for (int rack = 1; rack <= 3; rack++) {
            addRack(rack);
        }
        startSpine();
        n1 = hosts.getFirst();
        for (int rack = 1; rack <= 2; rack++) {
            racks.get(rack - 1).host("be" + rack, rack, 21).serve(8080);
        }
        await(
                "the leaves' routes",
                () -> racks.stream()
                        .allMatch(rack -> rack.router()
                                        .ip("route")
                                        .lines()
                                        .filter(route -> route.matches("10\\.[1239]\\.0\\.0/24 .*"))
                                        .count()
                                == 4));

        String init = documented("4. Start the first node", 1);
        install(n1, init);
        await("the first node", () -> n1.attempt("lbctl cluster status").out().contains("n1"));
        String join = InstalledHost.joinCommand(n1.configure(init));
        assertEquals(documented("5. Join the other hosts", 1), join.replaceFirst("/.*", "/TOKEN"));
        install(hosts.get(1), join);
        install(hosts.get(2), join);
        await(
                "the segment",
                () -> hosts.get(2).attempt("lbctl segment list").out().contains("fabric"));
        succeed("lbctl cluster status");
        String last = hosts.get(2).configure(join);
        assertTrue(last.contains("Cluster lb is running"), last);
    }

    @AfterAll
    void stop() {
        cleanups.forEach(Runnable::run);
    }

    /** Returns the first code block below a heading, with the addresses and the AS number of a rack. */
    private static String documented(String heading, int rack) throws IOException {
        return String.join("\n", Manual.codeBlock(GUIDE, heading))
                .replaceAll("10\\.1\\.0\\.1\\b", "10.%d.0.1".formatted(rack))
                .replace("neighbor 10.1.0.", "neighbor 10.%d.0.".formatted(rack))
                .replace("10.0.1.", "10.0.%d.".formatted(rack))
                .replace("65101", "6510" + rack);
    }

    private RoutedNetwork network(String name) throws IOException {
        var network = new RoutedNetwork(Files.createDirectory(directory.resolve(name)));
        cleanups.push(network::close);
        network.router().run("sh", "-ec", String.join("\n", Manual.codeBlock("configuration/bgp.md", "Linux routers")));
        return network;
    }

    private void addRack(int rack) throws IOException {
        RoutedNetwork network = network("leaf" + rack);
        racks.add(network);
        spine.connect("leaf" + rack, network.router(), "spine");
        String link = "ip address add 10.0.%1$d.%2$d/30 dev %3$s; ip link set %3$s up; ethtool -K %3$s tx off";
        spine.run("sh", "-ec", link.formatted(rack, 1, "leaf" + rack));
        network.router().run("sh", "-ec", link.formatted(rack, 2, "spine"));
        InstalledHost host = InstalledHost.forwarder(network.host("n" + rack, rack, 11), directory);
        cleanups.push(host::close);
        hosts.add(host);
        host.installBird();
        host.host().namespace().run("nft", """
                table inet filter { chain input { type filter hook input priority filter; policy drop;
                ct state established,related accept
                iif lo accept
                %s
                }; }""".formatted(documented("3. Open the firewalls", rack)));
        startBird(network.router(), "leaf" + rack, documented("1. Configure the leaves", rack));
    }

    private void startSpine() throws IOException {
        var text = new StringBuilder(documented("1. Configure the leaves", 9)
                .replaceFirst("(?s)protocol bgp spine.*", "")
                .replace("65109", "65100"));
        for (int rack = 1; rack <= racks.size(); rack++) {
            text.append(
                    "protocol bgp from peer { neighbor 10.0.%1$d.2 as 6510%1$d; ipv4 { import all; export all; }; }\n"
                            .formatted(rack));
        }
        startBird(spine, "spine", text.toString());
    }

    private void startBird(Namespace router, String name, String text) throws IOException {
        Path file = Files.writeString(directory.resolve(name + "/bird.conf"), text);
        Process bird = new ProcessBuilder(router.inside("bird", "-f", "-c", file.toString(), "-s", file + ".ctl"))
                .inheritIO()
                .start();
        cleanups.push(() -> bird.destroyForcibly().onExit().join());
    }

    private void configureLeaf(int rack, String text) throws IOException {
        Path file = Files.writeString(directory.resolve("leaf%d/bird.conf".formatted(rack)), text);
        racks.get(rack - 1).router().run("birdc", "-s", file + ".ctl", "configure");
    }

    private static void install(InstalledHost host, String command) throws IOException {
        var _ = host.configure(command);
        host.startBird();
        host.start();
    }

    private void await(String what, BooleanSupplier condition) {
        InstalledHost.await(hosts, what, condition);
    }

    /** A busy host causes elections and passing findings, so each command may be repeated. */
    private void succeed(String command) {
        await(command, () -> n1.attempt(command).status() == 0);
    }

    /** Waits until the doctor has exactly these findings about the routed segment, and one of them has a text. */
    private void awaitFindings(String text, String... codes) {
        await(text, () -> {
            String output = n1.attempt("lbctl doctor").out();
            return output.contains(text)
                    && ROUTED_CODE
                            .matcher(output)
                            .results()
                            .map(found -> found.group())
                            .toList()
                            .equals(List.of(codes));
        });
    }

    @Test
    @Order(1)
    void serviceIsReachedThroughEveryRack() throws IOException {
        documented("6. Create a service", 1).lines().forEach(this::succeed);
        await("three next hops", () -> spine.ip("route", "show", VIP.toString()).split("nexthop", -1).length == 4);
        List<FlatHost.Greeting> greetings = new ArrayList<>();
        await("connections from every gateway address", () -> {
            greetings.add(client.connect(VIP, 80));
            return greetings.stream()
                    .map(greeting -> greeting.client().toString())
                    .distinct()
                    .sorted()
                    .toList()
                    .equals(List.of("10.99.1.1", "10.99.1.2", "10.99.1.3"));
        });
        greetings.forEach(greeting -> assertEquals(FlatHost.OK, client.echo(greeting, 10_000)));
    }

    @Test
    @Order(2)
    void doctorFindsTheImportFilterOfOneLeaf() throws IOException {
        String leaf = documented("1. Configure the leaves", 2);
        configureLeaf(2, leaf.replace("10.99.1.0/24{32,32}, ", ""));
        awaitFindings("does not send the packets for gateway address 10.99.1.2", "gateway-unrouted");
        configureLeaf(2, leaf);
        succeed("lbctl doctor");
    }

    @Test
    @Order(3)
    void doctorFindsABlockedTunnel() {
        // On the userspace datapath, the tunnel bypasses the host's own firewall.
        spine.run("nft", """
                add table ip cut; add chain ip cut through { type filter hook forward priority 0; }
                add rule ip cut through ip saddr 10.1.0.11 ip daddr 10.3.0.11 udp dport 4789 drop""");
        awaitFindings("the tunnel to node n3 delivers nothing", "peer-tunnel-broken");
        spine.run("nft", "delete table ip cut");
        succeed("lbctl doctor");
    }

    @Test
    @Order(4)
    void maintenanceAndALostRackAreNoRoutingFindings() {
        succeed("lbctl node maintenance on n3");
        assertNoRoutingFinding();
        succeed("lbctl node maintenance off n3");
        assertNoRoutingFinding();
        succeed("lbctl doctor");
        succeed("lbctl cluster status");
        hosts.get(2).stop();
        racks.get(2).router().ip("link", "set", "spine", "down");
        assertNoRoutingFinding();
        await("the service", () -> client.attempt(VIP, 80).contains(" be"));
    }

    private void assertNoRoutingFinding() {
        for (int run = 0; run < 3; run++) {
            String output = n1.attempt("lbctl doctor").out();
            assertFalse(ROUTED_CODE.matcher(output).find(), output);
        }
    }
}
