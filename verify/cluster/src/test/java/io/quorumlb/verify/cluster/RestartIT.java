package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.proto.v1.PoolStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a simultaneous restart of all hosts while one member is dead. The simulation and {@code RatisRecoveryTest} cover it too. */
@ClusterTest
@Tag("long")
@Order(6)
final class RestartIT {
    private static final List<String> LIVING_PEERS = List.of("router", "client", "be2", "be3", "be4");

    @Test
    void restartedLabServesTheSameGenerationWithoutTheDeadMember(Lab lab) {
        try {
            lab.container("be1").stop(0);
            lab.awaitInstalled(PollTimer.start(), Lab.NODES, Lab.WITHOUT_BE1);
            List<Long> generations = generations(lab);
            var since = PollTimer.start();
            restart(lab);
            Measurements.print("eight containers restarted within %s", Measurements.millis(since.elapsed()));
            since.until("converged after the restart", () -> {
                Optional<String> wrong = Lab.NODES.stream()
                        .filter(node -> ownedByDead(lab, node))
                        .findFirst();
                if (wrong.isPresent()) {
                    throw new AssertionError("the dead member owns slots on " + wrong.get());
                }
                return Lab.NODES.stream()
                        .map(node -> lab.installed(node, Lab.WITHOUT_BE1))
                        .flatMap(Optional::stream)
                        .findFirst();
            });
            Duration took = since.elapsed();
            lab.awaitConverged(Lab.WITHOUT_BE1);
            Measurements.print(
                    "restarted site: %s on all three switches after %s, routes after %s, the dead member never owned a slot",
                    Lab.WITHOUT_BE1, Measurements.millis(took), Measurements.millis(since.elapsed()));
            assertEquals(generations, generations(lab), "generations");
            for (LabPool pool : LabPool.values()) {
                Traffic traffic = lab.traffic(pool, "--count", "100");
                assertEquals(100, traffic.answered(), traffic.toString());
                assertFalse(traffic.members().containsKey("be1"), traffic.toString());
            }
        } finally {
            lab.container("be1").start();
        }
        Duration back = lab.awaitConverged(Lab.ALL);
        Measurements.print("revived member: back after %s", Measurements.millis(back));
    }

    /** Stops the nodes first. Otherwise they would see the members fail and commit that. */
    private static void restart(Lab lab) {
        List<String> all =
                Stream.of(Lab.NODES, LIVING_PEERS).flatMap(List::stream).toList();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            atOnce(threads, Lab.NODES, host -> lab.container(host).stop(20));
            atOnce(threads, LIVING_PEERS, host -> lab.container(host).stop(20));
            atOnce(threads, all, host -> lab.container(host).start());
        }
    }

    private static void atOnce(ExecutorService threads, List<String> hosts, java.util.function.Consumer<String> act) {
        CompletableFuture.allOf(hosts.stream()
                        .map(host -> CompletableFuture.runAsync(() -> act.accept(host), threads))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    /** A switch that does not respond yet forwards nothing. */
    private static boolean ownedByDead(Lab lab, String node) {
        Container.Output dump = lab.container(node).exec("ovs-ofctl", "-O", "OpenFlow15", "dump-flows", "br-lb");
        return dump.status() == 0
                && Stream.of(LabPool.values())
                        .anyMatch(pool ->
                                SwitchDump.parse(dump.out()).shares(pool).containsKey("be1"));
    }

    private static List<Long> generations(Lab lab) {
        return lab.api("n1").status().getPoolsList().stream()
                .map(PoolStatus::getGeneration)
                .toList();
    }
}
