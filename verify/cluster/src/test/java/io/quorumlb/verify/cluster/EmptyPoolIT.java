package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the empty-pool policies. Members be1 and be3 of pool "few" always serve HTTP. Their health check probes a UDP service that
 * a file switches off, so tests that send datagrams must not run at the same time.
 */
@SharedClusterTest
@Order(1)
final class EmptyPoolIT {
    private static final String VIP = "10.99.0.12";
    private static final String TARGET = VIP + ":80";
    private static final int COUNT = 30;

    /** Prints how many of ten connections were refused within half a second. */
    private static final String CONNECT = """
        import socket
        refused = 0
        for _ in range(10):
            try:
                socket.create_connection(("10.99.0.12", 80), 0.5).close()
            except ConnectionRefusedError:
                refused += 1
            except OSError:
                pass
        print(refused, "refused")
        """;

    private static ScratchObjects few(Lab lab, String... options) {
        var setup = new ScratchObjects(lab);
        setup.create(
                "pool",
                "few",
                "--monitor",
                "udp",
                "--probe-port",
                "5354",
                "--payload",
                "ping",
                "--expect",
                "\"said\": \"ping\"");
        setup.create("member", "few/be1", "be1", "10.20.0.2:8100", "--pool", "few", "--segment", "p2");
        setup.create("member", "few/be3", "be3", "10.20.0.3:8100", "--pool", "few", "--segment", "p2");
        setup.create("listener", "few", TARGET, "--pool", "few");
        for (int i = 0; i < options.length; i += 2) {
            assertEquals(
                    0, setup.lbctl("pool", options[i], "few", options[i + 1]).status());
        }
        return setup;
    }

    private static void policy(ScratchObjects setup, String policy) {
        Container.Output set = setup.lbctl("listener", "when-empty", "few", policy);
        assertEquals(0, set.status(), set.err());
    }

    private static void deaf(Lab lab, String... members) {
        List.of(members).forEach(member -> lab.container(member).run("touch", "/run/deaf"));
    }

    private static void hearing(Lab lab, String... members) {
        List.of(members).forEach(member -> lab.container(member).exec("rm", "-f", "/run/deaf"));
    }

    private static Traffic send(Lab lab) {
        return Traffic.send(lab.container("client"), TARGET, "--count", Integer.toString(COUNT), "--timeout", "1");
    }

    /** Waits until all requests succeed and are served by exactly these members. */
    private static Duration awaitServed(Lab lab, Set<String> members) {
        return PollTimer.start().until("served by " + members, () -> {
            Traffic traffic = send(lab);
            boolean ok = traffic.lost() == 0 && traffic.members().keySet().equals(members);
            return ok ? Optional.empty() : Optional.of(traffic.toString());
        });
    }

    private static void awaitNothing(Lab lab) {
        PollTimer.start().until("no answer", () -> {
            Traffic traffic = Traffic.send(lab.container("client"), TARGET, "--count", "5", "--timeout", "1");
            return traffic.answered() == 0 ? Optional.empty() : Optional.of(traffic.toString());
        });
    }

    private static void awaitEmpty(Lab lab) {
        PollTimer.start().until("pool few is empty", () -> {
            boolean empty = lab.api("n1").status().getPoolsList().stream()
                    .anyMatch(pool -> pool.getName().equals("few") && pool.getEmptySince() > 0);
            return empty ? Optional.empty() : Optional.of("it does not");
        });
    }

    private static Duration awaitRoutes(Lab lab, int nodes) {
        return PollTimer.start().until(nodes + " routes to " + VIP, () -> {
            String routes = lab.container("router").run("ip", "-4", "route", "show", VIP);
            long hops = routes.lines()
                    .filter(line -> line.contains("via 10.10.0.1"))
                    .count();
            return hops == nodes ? Optional.empty() : Optional.of(routes);
        });
    }

    private static long failClosed(Lab lab) {
        return Lab.NODES.stream()
                .mapToLong(node -> lab.api(node).report().getDatapath().getFailClosedPackets())
                .sum();
    }

    private static void cleaned(Lab lab) {
        hearing(lab, "be1", "be2", "be3");
        lab.awaitConverged(Lab.ALL);
    }

    /** {@code EmptyPoolPacketsTest} covers this on one switch. */
    @Tag("long")
    @Test
    void dropIsCountedAndEndsByItself(Lab lab) {
        try (ScratchObjects _ = few(lab)) {
            awaitServed(lab, Set.of("be1", "be3"));
            deaf(lab, "be1", "be3");
            awaitEmpty(lab);
            long before = failClosed(lab);
            awaitNothing(lab);
            PollTimer.start().until("drops are counted", () -> {
                long counted = failClosed(lab) - before;
                return counted >= 5 ? Optional.empty() : Optional.of(counted + " counted");
            });
            hearing(lab, "be1", "be3");
            awaitServed(lab, Set.of("be1", "be3"));
        } finally {
            cleaned(lab);
        }
    }

    /** {@code EmptyPoolPacketsTest} covers this on one switch. A rejected client fails at once; a dropped one times out. */
    @Tag("long")
    @Test
    void rejectRefusesConnectionsUntilAMemberIsBack(Lab lab) {
        try (ScratchObjects setup = few(lab)) {
            policy(setup, "reject");
            awaitServed(lab, Set.of("be1", "be3"));
            deaf(lab, "be1", "be3");
            awaitEmpty(lab);
            Duration refused = PollTimer.start().until("connections are refused", () -> {
                String printed = lab.container("client").run("python3", "-c", CONNECT);
                return printed.strip().equals("10 refused") ? Optional.empty() : Optional.of(printed);
            });
            Measurements.print(
                    "reject: all connections refused %s after the pool was seen empty", Measurements.millis(refused));
            hearing(lab, "be3");
            awaitServed(lab, Set.of("be3"));
        } finally {
            cleaned(lab);
        }
    }

    /** {@code EmptyPoolPacketsTest} covers this on one switch. */
    @Tag("long")
    @Test
    void failOpenIsAnsweredByMembersThatAreNotUp(Lab lab) {
        try (ScratchObjects setup = few(lab)) {
            policy(setup, "fail-open");
            awaitServed(lab, Set.of("be1", "be3"));
            deaf(lab, "be1", "be3");
            awaitEmpty(lab);
            awaitServed(lab, Set.of("be1", "be3"));
            String status = setup.lbctl("cluster", "status").out();
            assertTrue(status.contains("pool few has been empty since generation"), status);
            hearing(lab, "be3");
            Duration back = awaitServed(lab, Set.of("be3"));
            Measurements.print("fail_open ended after %s", Measurements.millis(back));
        } finally {
            cleaned(lab);
        }
    }

    /** {@code EmptyPoolPacketsTest} covers this on one switch. */
    @Tag("long")
    @Test
    void aFallbackPoolServesUntilEnoughMembersAreBack(Lab lab) {
        try (ScratchObjects setup = few(lab, "min-eligible", "2")) {
            setup.create("pool", "sorry", "--monitor", "tcp");
            setup.create("member", "sorry/be2", "be2", "10.30.0.2:8100", "--pool", "sorry", "--segment", "p3");
            policy(setup, "pool=sorry");
            try {
                awaitServed(lab, Set.of("be1", "be3"));
                deaf(lab, "be1", "be3");
                Duration took = awaitServed(lab, Set.of("be2"));
                Measurements.print("fallback pool serves after %s", Measurements.millis(took));
                Container.Output refused = setup.lbctl("pool", "delete", "sorry");
                assertTrue(refused.err().contains("is used by listener 'few' as its fallback pool"), refused.err());
                hearing(lab, "be1");
                PollTimer.start().always("one member is not enough", Duration.ofSeconds(6), () -> {
                    Traffic traffic = send(lab);
                    return traffic.members().keySet().equals(Set.of("be2"))
                            ? Optional.empty()
                            : Optional.of(traffic.toString());
                });
                hearing(lab, "be3");
                awaitServed(lab, Set.of("be1", "be3"));
            } finally {
                policy(setup, "drop");
            }
        } finally {
            cleaned(lab);
        }
    }

    @Test
    void withdrawTakesTheRouteOffAtTheRouter(Lab lab) {
        try (ScratchObjects setup = few(lab)) {
            awaitServed(lab, Set.of("be1", "be3"));
            awaitRoutes(lab, Lab.NODES.size());
            policy(setup, "withdraw");
            deaf(lab, "be1", "be3");
            awaitEmpty(lab);
            Duration off = awaitRoutes(lab, 0);
            Measurements.print("withdraw: routes off %s after the pool was seen empty", Measurements.millis(off));
            hearing(lab, "be1");
            awaitRoutes(lab, Lab.NODES.size());
            awaitServed(lab, Set.of("be1"));
        } finally {
            cleaned(lab);
        }
    }
}
