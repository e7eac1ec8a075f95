package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the documented rolling restart loses no packet and breaks no connection. */
@ClusterTest
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Order(7)
final class MaintenanceIT {
    private static final int STOP_SECONDS = 20;
    /** Requests per second. Each is one packet in each direction. */
    private static final int RATE = 1000;

    private static final Duration BETWEEN_ROUNDS = Duration.ofSeconds(1);

    /** On two CPUs the common pool has one thread, which the traffic would occupy. */
    private static final Executor THREADS = task -> Thread.ofVirtual().start(task);

    /** The limit for all hosts together. */
    private static final Duration LIMIT = Duration.ofMinutes(10);

    @Test
    void rollingRestartOfAllHostsLosesNoPacketAndBreaksNoConnection(Lab lab) {
        lab.awaitGatewaysReturned();
        lab.endHandovers();
        Container client = lab.container("client").withTimeout(LIMIT.multipliedBy(2));
        client.run("rm", "-f", "/run/rolled");
        CompletableFuture<Traffic> packets = CompletableFuture.supplyAsync(
                () -> Traffic.send(
                        client,
                        "10.99.0.11:53",
                        "--udp",
                        "--rate",
                        Integer.toString(RATE),
                        "--seconds",
                        Long.toString(LIMIT.toSeconds()),
                        "--until",
                        "/run/rolled"),
                THREADS);
        SortedMap<Integer, String> broken = new TreeMap<>();
        try (HeldConnections held = HeldConnections.open(LabPool.WEB, 24_000, 24_199)) {
            assertEquals(200, held.opened().members().size(), held.opened().toString());
            var over = new AtomicBoolean();
            var rounds = CompletableFuture.runAsync(
                    () -> {
                        while (!over.get()) {
                            broken.putAll(held.ask().broken());
                            PollTimer.start().always("long connections", BETWEEN_ROUNDS, Optional::empty);
                        }
                    },
                    THREADS);
            try {
                Lab.NODES.forEach(node -> restart(lab, node));
            } finally {
                over.set(true);
                rounds.join();
                client.run("touch", "/run/rolled");
            }
        }
        Traffic seen = packets.join();
        Measurements.print("all machines restarted: %d connections broke, %s", broken.size(), seen);
        assertEquals(new TreeMap<>(), broken, "broken connections");
        assertEquals(0, seen.lost() + seen.retransmits(), seen.toString());
        lab.awaitConverged(Lab.ALL);
    }

    private static void restart(Lab lab, String node) {
        Container queried = lab.container(Lab.others(node).getFirst()).withTimeout(LIMIT);
        var since = PollTimer.start();
        report(queried.exec("lbctl", "node", "maintenance", "on", node, "--reason", "new disk"), "can be restarted");
        Duration left = since.elapsed();
        lab.container(node).stop(STOP_SECONDS);
        lab.container(node).start();
        report(queried.exec("lbctl", "node", "maintenance", "off", node), "is forwarding again");
        Measurements.print(
                "%s left traffic within %s, was back %s later",
                node,
                Measurements.millis(left),
                Measurements.millis(since.elapsed().minus(left)));
    }

    private static void report(Container.Output printed, String end) {
        Measurements.print("%s%s", printed.err(), printed.out().strip());
        assertEquals(0, printed.status(), printed.toString());
        assertTrue(printed.out().contains(end), printed.toString());
    }
}
