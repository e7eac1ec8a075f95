package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests long node pauses under writes. {@code -Dquorumlb.pauses=300} selects other durations. */
@ClusterTest
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Order(4)
final class PausedNodeIT {
    private static final String LATE = "through-the-frozen-node";
    private static final int CALM_WRITES = 60;

    private static Stream<Duration> pauses() {
        return Arrays.stream(System.getProperty("quorumlb.pauses", "2,30,90").split(","))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)));
    }

    @AfterEach
    void clear(Lab lab) {
        SteadyWrites.clear(lab.api("n1"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("pauses")
    void aFrozenLeaderIsFencedAndComesBack(Duration pause, Lab lab) {
        freeze(lab, lab.leader(), pause);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("pauses")
    void frozenFollowerCausesNoOutageAndReturns(Duration pause, Lab lab) {
        freeze(lab, Lab.others(lab.leader()).getFirst(), pause);
    }

    private static void freeze(Lab lab, String frozen, Duration pause) {
        boolean led = lab.leader().equals(frozen);
        long term = lab.api(frozen).report().getTerm();
        var writes = new SteadyWrites(lab.api(Lab.others(frozen).getLast()));
        CompletableFuture<Optional<Long>> late;
        Duration back;
        try (writes) {
            PollTimer.start()
                    .until(
                            "writes before the pause",
                            () -> writes.answered().size() > CALM_WRITES ? Optional.empty() : Optional.of("too few"));
            lab.container(frozen).pause();
            try {
                // The node receives this write when it resumes, and may still believe that it leads.
                late = CompletableFuture.supplyAsync(() -> writeThrough(lab.api(frozen), pause.plus(Await.HANG)));
                LockSupport.parkNanos(pause.toNanos());
            } finally {
                lab.container(frozen).unpause();
            }
            // The node has to apply all writes that it missed.
            back = lab.awaitConverged(Lab.ALL);
        }
        Measurements.print(
                "%s %s frozen for %d s, writes through %s: %s; the frozen node's own write %s; all converged %s after it woke",
                led ? "leader" : "follower",
                frozen,
                pause.toSeconds(),
                Lab.others(frozen).getLast(),
                writes,
                late.join().map("is revision %d"::formatted).orElse("was refused"),
                Measurements.millis(back));
        if (led) {
            assertTrue(lab.api(frozen).report().getTerm() > term, "another one has led");
        }
        assertEquals(List.of(), writes.failures());
        SortedMap<Long, String> answered = new TreeMap<>(writes.answered());
        late.join().ifPresent(revision -> answered.put(revision, LATE));
        Lab.NODES.forEach(node -> assertEquals(
                answered.lastEntry().getValue(),
                SteadyWrites.read(lab.api(node)),
                () -> "the last write, as " + node + " has it"));
    }

    private static Optional<Long> writeThrough(NodeApi node, Duration limit) {
        try {
            return Optional.of(SteadyWrites.write(node, LATE, limit));
        } catch (StatusRuntimeException e) {
            Measurements.print("write through the frozen %s: %s", node.node(), e.getStatus());
            return Optional.empty();
        }
    }
}
