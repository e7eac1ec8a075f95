package io.quorumlb.node.announce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.forwarding.state.RouteExports;
import io.quorumlb.node.core.report.state.BgpSession;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's BIRD with the package's configuration and a router's BIRD, with a session per address family on loopback. */
@Tag("slow")
class BirdExportsTest {
    private static final Path SHIPPED = Repository.path("packaging/quorumlb-node/share/quorumlb-node/bird.conf");
    private static final String FIRST = "10.99.0.10";
    private static final String SECOND = "10.99.0.11";
    private static final String IPV6 = "fd00:99::10";
    private static final SortedSet<IpAddress> VIPS = vips(FIRST, SECOND, IPV6);
    private static final Duration LIMIT = Await.HANG;

    @TempDir
    private Path directory;

    @Test
    void onlyVipsExportedOverAnEstablishedSessionAreAnnounced() throws Exception {
        try (var node = node()) {
            BirdAnnouncer announcer = node.announcer();
            var exports = new BirdExports(
                    node.socket, new TreeMap<>(Map.of(IpFamily.IPV4, node.include, IpFamily.IPV6, node.include6)));
            assertEquals("", announcer.announce(VIPS).problem());
            RouteExports alone = await(exports, vips(), "");
            assertEquals(VIPS, alone.offered());
            assertFalse(alone.announced());
            assertTrue(alone.demotable());
            node.ask("disable vips6_spare");
            assertFalse(exports.read().demotable());
            node.ask("enable vips6_spare");
            assertEquals("1", Files.readAllLines(node.lease).getFirst(), "the lease does not depend on sessions");

            try (var router = router()) {
                assertFalse(await(exports, VIPS, "towards_router router-6").lastResort());

                router.ask("disable node6");
                BgpSession lost = await(exports, vips(FIRST, SECOND), "towards_router")
                        .sessions()
                        .getLast();
                assertTrue(lost.state().matches("[A-Z][a-z]+.*"), lost::toString);

                router.ask("enable node6");
                router.ask("disable node4");
                await(exports, vips(IPV6), "router-6");

                router.ask("enable node4");
                await(exports, VIPS, "towards_router router-6");

                // An export filter that rejects one VIP.
                Path configuration = directory.resolve("node/bird.conf");
                Files.writeString(
                        configuration,
                        Files.readString(configuration)
                                .replace(
                                        "filter own_vips {",
                                        "filter own_vips { if net.type = NET_IP4 && net = %s/32 then reject;"
                                                .formatted(SECOND)));
                assertFalse(node.ask("configure").failed());
                await(exports, vips(FIRST, IPV6), "towards_router router-6");

                // The watchdog's command leaves the spare protocols.
                node.ask("disable vips");
                String lease = Files.readString(node.lease);
                assertTrue(await(exports, vips(FIRST, IPV6), "towards_router router-6")
                        .lastResort());
                assertEquals(lease, Files.readString(node.lease), "reading confirms nothing");

                assertEquals("", announcer.withdraw().problem());
                await(exports, vips(), "towards_router router-6");
            }
        }
    }

    /** Reads the exports until exactly these VIPs are exported and these sessions are Established. */
    private static RouteExports await(BirdExports exports, SortedSet<IpAddress> exported, String sessions) {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            RouteExports result = exports.read();
            List<String> established = result.sessions().stream()
                    .filter(BgpSession::established)
                    .map(BgpSession::name)
                    .toList();
            if (result.exported().equals(exported)
                    && String.join(" ", established).equals(sessions)) {
                return result;
            }
            assertTrue(
                    System.nanoTime() < end, () -> "expected %s over '%s': %s".formatted(exported, sessions, result));
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }

    private RealBird node() throws IOException {
        Path own = Files.createDirectory(directory.resolve("node"));
        String shipped = Files.readString(SHIPPED)
                .replace("/run/quorumlb/", own + "/")
                .replace("log syslog", "log \"%s\"".formatted(own.resolve("bird.log")))
                .replace("protocol bfd {", "protocol bfd {\n  disabled;")
                .replace("bfd on;", "strict bind yes; multihop;")
                .replace("local NODE4 as", "local 127.0.7.11 port 11791 as")
                .replace("neighbor ROUTER4 as", "neighbor 127.0.7.1 port 11791 as");
        // Debian's time format has a space in it, and a name with a hyphen needs quotes in commands.
        return RealBird.start(own, shipped + """
                timeformat protocol iso long;
                protocol bgp 'router-6' from uplink {
                  local 127.0.7.12 port 11791 as NODE_AS;
                  neighbor 127.0.7.2 port 11791 as ROUTER_AS;
                  ipv6 { import none; export filter own_vips; next hop address fd00:10::11; };
                }
                """);
    }

    private RealBird router() throws IOException {
        Path own = Files.createDirectory(directory.resolve("router"));
        return RealBird.start(own, """
                log "%s" all;
                router id 127.0.7.1;
                protocol device {}
                template bgp node { strict bind yes; multihop; connect delay time 1; error wait time 1, 2; }
                protocol bgp node4 from node {
                  local 127.0.7.1 port 11791 as 65000;
                  neighbor 127.0.7.11 port 11791 as 65001;
                  ipv4 { import all; export none; };
                }
                protocol bgp node6 from node {
                  local 127.0.7.2 port 11791 as 65000;
                  neighbor 127.0.7.12 port 11791 as 65001;
                  ipv6 { import all; export none; next hop address fd00:10::1; };
                }
                """.formatted(own.resolve("bird.log")));
    }

    private static SortedSet<IpAddress> vips(String... addresses) {
        return new TreeSet<>(Stream.of(addresses).map(IpAddress::parse).toList());
    }
}
