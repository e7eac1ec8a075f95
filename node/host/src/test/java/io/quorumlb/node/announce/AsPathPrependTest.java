package io.quorumlb.node.announce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which routes a router prefers, with two nodes that use the lab's BIRD configuration on loopback. */
@Tag("slow")
class AsPathPrependTest {
    private static final Path SITE = Repository.path("cluster-compose/node/bird.conf.in");
    private static final TreeSet<IpAddress> VIPS = new TreeSet<>(List.of(IpAddress.parse("10.99.0.10")));
    /** What the watchdog says when no controller has confirmed the announcement in time. */
    private static final String UNCONFIRMED = "disable vips \"no controller confirmed the announcement\"";

    private static final String SHORT = "65001";
    private static final String LONG = "65001 65001 65001 65001";

    @TempDir
    private Path directory;

    @Test
    void nodeWithoutAControllerServesOnlyAsALastResort() throws Exception {
        try (var router = router();
                var n1 = node(11);
                var n2 = node(12)) {
            assertTrue(n1.announcer().announce(VIPS).announced());
            assertTrue(n2.announcer().announce(VIPS).announced());
            awaitPaths(router, SHORT, SHORT);

            n1.ask(UNCONFIRMED);
            awaitPaths(router, SHORT, LONG);
            n2.ask(UNCONFIRMED);
            awaitPaths(router, LONG, LONG);

            assertTrue(n2.announcer().restore().announced());
            awaitPaths(router, SHORT, LONG);

            assertEquals("", n1.announcer().withdraw().problem(), "a controller that is back and must not serve");
            awaitPaths(router, SHORT);
            n1.ask(UNCONFIRMED);
            assertEquals("", n2.announcer().withdraw().problem());
            awaitPaths(router);
        }
    }

    @Test
    void backupRouteLosesEvenAgainstADemotedOne() throws Exception {
        String backup = SHORT + (" " + SHORT).repeat(8);
        try (var router = router();
                var n1 = node(11);
                var n2 = node(12)) {
            assertEquals("", n1.announcer().announce(VIPS).problem());
            assertEquals("", n2.announcer().announce(VIPS, VIPS).problem());
            awaitPaths(router, SHORT, backup);

            n1.ask(UNCONFIRMED);
            awaitPaths(router, LONG, backup);

            assertEquals("", n2.announcer().announce(VIPS).problem());
            assertEquals("", n1.announcer().announce(VIPS, VIPS).problem());
            awaitPaths(router, SHORT, backup);

            assertEquals("", n2.announcer().withdraw().problem());
            awaitPaths(router, backup);
        }
    }

    private RealBird router() throws IOException {
        Path own = Files.createDirectory(directory.resolve("router"));
        return RealBird.start(own, """
                log "%s" all;
                router id 127.0.6.1;
                protocol device {}
                template bgp node {
                  local 127.0.6.1 port 11790 as 65000;
                  strict bind yes;
                  multihop;
                  connect delay time 1;
                  ipv4 { import all; export none; };
                }
                protocol bgp n1 from node { neighbor 127.0.6.11 port 11790 as 65001; }
                protocol bgp n2 from node { neighbor 127.0.6.12 port 11790 as 65001; }
                """.formatted(own.resolve("bird.log")));
    }

    /** Starts a node's BIRD with addresses of loopback, where its neighbour is not seen by BFD. */
    private RealBird node(int number) throws IOException {
        Path own = Files.createDirectory(directory.resolve("n" + number));
        return RealBird.start(
                own,
                Files.readString(SITE)
                        .replace(
                                "log stderr { warning, error, fatal, bug }",
                                "log \"%s\" all".formatted(own.resolve("bird.log")))
                        .replace("/run/quorumlb", own.toString())
                        .replace("local @UPLINK@ as", "local 127.0.6.%d port 11790 as".formatted(number))
                        .replace("neighbor 10.10.0.1 as", "neighbor 127.0.6.1 port 11790 as")
                        .replace("@UPLINK@", "127.0.6." + number)
                        .replace("@UPLINK6@", "::1")
                        .replace("bfd on;", "strict bind yes; multihop;")
                        // A word of its own to older versions of BIRD.
                        .replace("protocol bgp router ", "protocol bgp upstream "));
    }

    /** Waits until the router knows the VIP by paths of these, the best first. */
    private static void awaitPaths(RealBird router, String... expected) throws Exception {
        long start = System.nanoTime();
        List<String> found = paths(router);
        while (!found.equals(List.of(expected)) && System.nanoTime() - start < Await.HANG.toNanos()) {
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            found = paths(router);
        }
        assertEquals(List.of(expected), found);
    }

    private static List<String> paths(RealBird router) throws BirdException {
        return router.ask("show route all for 10.99.0.10").lines().stream()
                .map(line -> line.text().strip())
                .filter(text -> text.startsWith("BGP.as_path:"))
                .map(text -> text.substring(text.indexOf(':') + 1).strip())
                .toList();
    }
}
