package io.quorumlb.node.announce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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

/** {@code systemctl reload bird} sends {@code configure}, which enables every protocol that a command had disabled. */
@Tag("system")
class BirdReloadTest {
    private static final Path SHIPPED = Repository.path("packaging/quorumlb-node/share/quorumlb-node/bird.conf");
    private static final Path WATCHDOG = Repository.path("node/src/main/libexec/lbnode-watchdog");
    private static final TreeSet<IpAddress> VIPS =
            new TreeSet<>(List.of(IpAddress.parse("10.99.0.10"), IpAddress.parse("fd00:99::10")));
    private static final List<String> ALL = List.of("vips", "vips6", "vips6_spare", "vips_spare");
    private static final List<String> SPARES = List.of("vips6_spare", "vips_spare");
    private static final Duration LIMIT = Await.HANG;

    @TempDir
    private Path directory;

    /** Starts BIRD with the package's configuration, without BFD and BGP. */
    private RealBird bird() throws IOException {
        return RealBird.start(
                directory,
                Files.readString(SHIPPED)
                        .replace("/run/quorumlb/", directory + "/")
                        .replace("log syslog", "log \"%s\"".formatted(directory.resolve("bird.log")))
                        .replace("protocol bfd {", "protocol bfd {\n  disabled;")
                        .replace("template bgp uplink {", "template bgp uplink {\n  disabled;"));
    }

    @Test
    void withdrawnRoutesStayWithdrawnAfterAReload() throws Exception {
        try (var bird = bird()) {
            assertEquals("", bird.announcer().announce(VIPS).problem());
            assertEquals("", bird.announcer().withdraw().problem());

            reload(bird);

            assertEquals(List.of(), sources(bird));
            assertEquals("", bird.announcer().announce(VIPS).problem());
            awaitSources(bird, ALL);
        }
    }

    @Test
    void routesWithdrawnWhileBirdIsStoppedStayWithdrawnWhenItStarts() throws Exception {
        BirdAnnouncer announcer;
        try (var bird = bird()) {
            announcer = bird.announcer();
            assertEquals("", announcer.announce(VIPS).problem());
        }
        assertTrue(announcer.withdraw().problem().contains("is it running?"));
        try (var bird = bird()) {
            assertEquals(List.of(), sources(bird));
        }
    }

    @Test
    @Tag("slow")
    void watchdogDisablesTheProtocolsAgainAfterAReload() throws Exception {
        try (var bird = bird()) {
            assertEquals("", bird.announcer().announce(VIPS).problem());
            // The state of a watchdog that has already waited 9 of its 10 seconds.
            Files.writeString(
                    Path.of(bird.lease + ".watch"),
                    "9 " + Files.readAllLines(bird.lease).getFirst() + "\n");
            Process watchdog = new ProcessBuilder(WATCHDOG.toString(), bird.lease.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("watchdog.out").toFile())
                    .start();
            try {
                awaitSources(bird, SPARES);

                reload(bird);

                awaitSources(bird, SPARES);
            } finally {
                watchdog.destroy();
                watchdog.waitFor();
            }
        }
    }

    /** Returns when BIRD has applied the configuration. */
    private static void reload(RealBird bird) throws BirdException {
        assertFalse(bird.ask("configure").failed());
        long end = System.nanoTime() + LIMIT.toNanos();
        while (!bird.ask("show status").summary().contains("up and running")) {
            assertTrue(System.nanoTime() < end, "BIRD is still reconfiguring");
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }

    private static void awaitSources(RealBird bird, List<String> expected) throws BirdException {
        long end = System.nanoTime() + LIMIT.toNanos();
        List<String> found = sources(bird);
        while (!found.equals(expected) && System.nanoTime() < end) {
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
            found = sources(bird);
        }
        assertEquals(expected, found);
    }

    /** Returns the protocols that have a route in BIRD's tables. */
    private static List<String> sources(RealBird bird) throws BirdException {
        String routes = String.join("\n", bird.ask("show route").texts(1007));
        return ALL.stream().filter(name -> routes.contains("[" + name + " ")).toList();
    }
}
