package io.quorumlb.verify.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the loss and the return of racks in the routed layout, with 1,000 open connections in each forwarding mode. */
@Tag("cluster")
@Tag("long")
@Order(12)
@ResourceLock(LabExtension.LAB)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class RoutedRacksIT {
    private static final int HELD = 1000;
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(20);

    /** The new connections around a cut: ten seconds of them. */
    private static final int NEW = 500;

    private static final int NEW_PER_SECOND = 50;

    /** Below the first retransmission of a SYN, which would hide a loss. */
    private static final String NEW_TIMEOUT_SECONDS = "0.95";

    /** Stays below the client's ephemeral ports. */
    private static final AtomicInteger NEXT_PORT = new AtomicInteger(10_000);

    private enum Mode {
        SOURCE_NAT("web", "10.99.0.10:80"),
        TUNNEL("web2", "10.99.0.11:8081");

        final String pool;
        final String target;

        Mode(String pool, String target) {
            this.pool = pool;
            this.target = target;
        }
    }

    @AutoClose
    private LayoutLab lab;

    @BeforeAll
    void startLab() {
        lab = new LayoutLab("routed", Map.of());
        // The tests fail members more often than the flapping guard allows.
        List.of("web", "web2", "web6").forEach(pool -> lab.lbctl("n1", "pool guards " + pool + " --flap-limit 0"));
    }

    @BeforeEach
    void awaitAllRacks() {
        lab.awaitHealthy();
        PollTimer.start().until("the spine uses all racks", this::missingRoutes);
    }

    @ParameterizedTest(name = "leader {0}")
    @ValueSource(strings = {"n1", "n2"})
    void aRackIsCutOffDuringADrainAndReturns(String leader) {
        lab.lbctl("n1", "cluster transfer-leader " + leader);
        Set<String> survivors = Set.of("be1", "be3", "be4");
        try (var older = new Held()) {
            Stream.of(Mode.values()).forEach(mode -> lab.lbctl("n1", "member drain " + mode.pool + "/be3"));
            int first = NEXT_PORT.getAndAdd(NEW);
            String ports = first + "-" + (first + NEW - 1);
            Map<Mode, Traffic> before = inBothModes(mode -> send(mode, "--source-ports", ports));
            before.values().forEach(traffic -> assertEquals(0, traffic.lost(), traffic.toString()));
            before.values().forEach(traffic -> assertFalse(traffic.members().containsKey("be3"), traffic.toString()));
            var during = CompletableFuture.supplyAsync(
                    () -> inBothModes(mode -> send(
                            mode,
                            "--source-ports",
                            ports,
                            "--rate",
                            "" + NEW_PER_SECOND,
                            "--timeout",
                            NEW_TIMEOUT_SECONDS)),
                    Thread::startVirtualThread);
            PollTimer.start().always("new connections begin", Duration.ofSeconds(2), Optional::empty);

            try (var cut = new RunningFault("cut-rack", "rack2")) {
                older.assertKept(survivors);
                Stream.of(Mode.values())
                        .forEach(mode -> measure(
                                mode,
                                leader,
                                cut.begun(),
                                requireNonNull(before.get(mode)),
                                requireNonNull(during.join().get(mode))));
                older.assertKept(survivors);

                try (var newer = new Held()) {
                    assertKeptWhileReturning(cut, survivors, older, newer);
                }
            }
        } finally {
            Stream.of(Mode.values()).forEach(mode -> lab.lbctl("n1", "member enable " + mode.pool + "/be3"));
        }
    }

    /** Sends requests without a pause until the spine has rehashed and the gateway addresses are back. */
    private void assertKeptWhileReturning(RunningFault fault, Set<String> survivors, Held... all) {
        fault.heal();
        var returned = CompletableFuture.runAsync(this::awaitAllRacks, Thread::startVirtualThread);
        do {
            Stream.of(all).forEach(held -> held.assertKept(survivors));
        } while (!returned.isDone());
        returned.join();
        Stream.of(all).forEach(held -> held.assertKept(survivors));
    }

    /** The members in its subnet must follow the routes to another rack. */
    @Test
    void aNodeIsLostAndItsRackStays() {
        Set<String> all = Set.of("be1", "be2", "be3", "be4");
        try (var held = new Held()) {
            PollTimer.start().always("copies are on their way", Duration.ofSeconds(2), Optional::empty);
            try (var lost = new RunningFault("unplug-node", "n2")) {
                held.assertKept(all);
                assertKeptWhileReturning(lost, all, held);
            }
        }
    }

    @Test
    void theLastRackServesWithoutAQuorum() {
        try (var held = new Held()) {
            PollTimer.start().always("copies are on their way", Duration.ofSeconds(2), Optional::empty);
            try (var _ = new RunningFault("power-off-rack", "rack1");
                    var last = new RunningFault("power-off-rack", "rack2")) {
                Stream.of(Mode.values()).forEach(mode -> lab.awaitServed(mode.target));
                Measurements.print(
                        "two racks lost: all new connections worked within %s",
                        Measurements.millis(Duration.between(last.begun(), Instant.now())));
                Stream.of("[fd00:99::10]:80", "[fd00:99::11]:8081").forEach(lab::awaitServed);
                for (String target :
                        List.of("10.99.0.10:53", "10.99.0.11:5353", "[fd00:99::10]:53", "[fd00:99::11]:5353")) {
                    Traffic datagrams = Traffic.send(lab.container("client"), target, "--udp", "--count", "50");
                    assertEquals(Map.of("be3", 50), datagrams.members(), target);
                }
                held.assertKept(Set.of("be3"));
            }
            awaitAllRacks();
            held.assertKept(Set.of("be3"));
        }
    }

    /** Prints the recovery times of the connections whose member has survived, and of all. */
    private void measure(Mode mode, String leader, Instant cut, Traffic before, Traffic during) {
        Duration survivors = lastLoss(
                during, cut, port -> !"be2".equals(before.memberByPort().get(port)));
        Duration all = lastLoss(during, cut, _ -> true);
        Measurements.print(
                "%s, leader %s: new connections to surviving members work after %s, all after %s (%s)",
                mode, leader, Measurements.millis(survivors), Measurements.millis(all), during);
        assertTrue(during.lost() > 0, "the cut missed the connections");
        lab.awaitServed(mode.target);
    }

    /** Returns the time from the cut to the start of the last lost connection among some source ports. */
    private static Duration lastLoss(Traffic traffic, Instant cut, Predicate<Integer> ports) {
        return Duration.ofMillis(traffic.each().stream()
                .filter(connection -> connection.lost() && ports.test(connection.sourcePort()))
                .mapToLong(connection -> (long) (connection.startedAt() * 1000) - cut.toEpochMilli())
                .reduce(0, Math::max));
    }

    private Traffic send(Mode mode, String... arguments) {
        return Traffic.send(lab.container("client"), mode.target, arguments);
    }

    private Optional<String> missingRoutes() {
        return Stream.of("10.99.0.10", "10.99.0.11")
                .map(vip -> lab.container("spine").run("ip", "route", "show", vip))
                .filter(route ->
                        route.lines().filter(line -> line.contains("nexthop")).count() != 3)
                .findFirst();
    }

    /** Runs a task for each mode at the same time. */
    private static <T> Map<Mode, T> inBothModes(Function<Mode, T> task) {
        Map<Mode, CompletableFuture<T>> running = Stream.of(Mode.values())
                .collect(Collectors.toMap(
                        mode -> mode,
                        mode -> CompletableFuture.supplyAsync(() -> task.apply(mode), Thread::startVirtualThread)));
        Map<Mode, T> results = new TreeMap<>();
        running.forEach((mode, result) -> results.put(mode, result.join()));
        return results;
    }

    /** Open connections in both modes. */
    private static final class Held implements AutoCloseable {
        private final Map<Mode, HeldConnections> connections;

        Held() {
            int first = NEXT_PORT.getAndAdd(HELD);
            connections =
                    inBothModes(mode -> HeldConnections.open(mode.target, first, first + HELD - 1, RESPONSE_TIMEOUT));
            connections.forEach(
                    (mode, held) -> assertEquals(Map.of(), held.opened().broken(), mode.name()));
        }

        private HeldConnections of(Mode mode) {
            return requireNonNull(connections.get(mode));
        }

        /** Sends a request on each connection. Those that these members had must get the same member's response. */
        void assertKept(Set<String> members) {
            inBothModes(mode -> of(mode).ask()).forEach((mode, round) -> {
                SortedMap<Integer, String> broken = new TreeMap<>();
                of(mode).opened().members().forEach((port, member) -> {
                    if (members.contains(member)
                            && !member.equals(round.members().get(port))) {
                        broken.put(port, member + ": " + round.broken().get(port));
                    }
                });
                assertEquals(Map.of(), broken, "%s: %d broke at %s".formatted(mode, broken.size(), Instant.now()));
            });
        }

        @Override
        public void close() {
            connections.values().forEach(HeldConnections::close);
        }
    }
}
