package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A run starts its command only when no request can reach the member, and goes on only when the member is back. */
@Tag("slow")
@Tag("long")
class MemberRunSafetyTest extends MemberRunFixture {
    MemberRunSafetyTest() {
        super(27700);
    }

    private void succeed(String line) {
        cluster.run(line).endsWith(ExitCode.SUCCESS);
    }

    private void awaitExplained(String member, String text) {
        cluster.runUntil(
                "member explain -o json " + member, result -> result.out().contains(text));
    }

    private void awaitEmpty(String pool) {
        cluster.runUntil(
                "member list -o json " + pool,
                result -> !Pattern.compile("effectiveWeight\": [1-9]")
                        .matcher(result.out())
                        .find());
    }

    private static HttpServer server(String host, int port, IntSupplier status) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(host), port), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(status.getAsInt(), -1);
            }
        });
        server.start();
        return server;
    }

    /** Each host has a database and an agent that reports its role on another port, as Patroni does. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | agent    | fails its health check: connection refused
            2 | database | port 27791: connection refused
            3 | 500      | expected status 503
            4 | 200      | is back as a second primary
            """)
    void standbyThatDoesNotComeBackStopsTheRunAndItsResumption(int number, String broken, String message)
            throws IOException {
        String pool = "role" + number;
        String network = "127.77." + number + ".";
        var status = new AtomicInteger(503);
        List<HttpServer> servers = new ArrayList<>();
        try {
            List<IntSupplier> roles = List.of(status::get, () -> 503, () -> 200);
            for (int i = 0; i < roles.size(); i++) {
                servers.add(server(network + (i + 1), 27790, roles.get(i)));
                servers.add(server(network + (i + 1), 27791, () -> 200));
            }
            succeed(
                    ("service create %1$s 10.60.0.11%3$d:5432 a=%2$s1:27791 b=%2$s2:27791 c=%2$s3:27791 --single-primary"
                                    + " --monitor http --probe-port 27790 --interval 500ms --probe-timeout 400ms")
                            .formatted(pool, network, number));
            awaitExplained(pool + "/a", "RULING_MAJORITY_DOWN");
            awaitExplained(pool + "/b", "RULING_MAJORITY_DOWN");
            var running = start("--host %1$s1 --host %1$s2 --health-timeout 4s".formatted(network), GATED);
            awaitFile("started.a");
            switch (broken) {
                case "agent" -> servers.get(0).stop(0);
                case "database" -> servers.get(1).stop(0);
                default -> status.set(Integer.parseInt(broken));
            }
            touch("go");

            CommandResult stopped = running.join().endsWith(ExitCode.FAILURE).prints(message);
            stopped =
                    run("--health-timeout 4s --resume " + runId(stopped), GATED).endsWith(ExitCode.FAILURE);
            assertEquals(List.of("a"), drained(pool));
            assertFalse(Files.exists(directory.resolve("started.b")));

            for (int i = 0; i < 2; i++) {
                servers.get(i).stop(0);
                servers.set(i, server(network + 1, 27790 + i, () -> 503));
            }
            run("--resume " + runId(stopped), GATED).endsWith(ExitCode.SUCCESS);
            assertTrue(Files.exists(directory.resolve("started.b")));
        } finally {
            servers.forEach(server -> server.stop(0));
        }
    }

    @Test
    void primaryWhoseCheckFailsIsNotTaken() {
        succeed("service create cold 10.60.0.70:5432 a=10.60.0.71 b=10.60.0.72 --single-primary --wait committed");
        succeed("dev fail cold/b");
        awaitExplained("cold/b", "RULING_MAJORITY_DOWN");
        cluster.runUntil("status cold", result -> result.status() == 0);
        run("cold/b", "true").endsWith(ExitCode.SUCCESS).prints("cannot tell whether cold/b is back");
        succeed("dev fail cold/a");
        awaitEmpty("cold");

        run("cold/a --timeout 4s", "true").endsWith(ExitCode.FAILURE).prints("which has no primary");
    }

    @Test
    void drainedMemberReturnsIfTheOthersFailBeforeItsCommand() {
        pool("back1", 2);
        var running = start("back1/m1 --deadline 1h --idle-time 1h --timeout 10s", "touch wrong");
        awaitExplained("back1/m1", "CLAIM_PHASE_DRAINED");
        succeed("dev fail back1/m2");

        running.join().endsWith(ExitCode.FAILURE).prints("enabling back1/m1 again");
        assertEquals(List.of(), drained("back1"));
        assertFalse(Files.exists(directory.resolve("wrong")));
    }

    @Test
    void panicModeDoesNotHideTheLastHealthyMember() {
        pool("panic1", 2);
        succeed("pool guards panic1 --panic 60%");
        succeed("dev fail panic1/m2");
        awaitExplained("panic1/m2", "RULING_PANIC");

        run("--pool panic1 --dry-run", "true").writes("turn 1: panic1/m2\nturn 2: panic1/m1\n");
        run("panic1/m1 --timeout 2s", "true").endsWith(ExitCode.FAILURE).prints("has no other healthy member");
        succeed("pool override panic1 --guard disruption");
        run("panic1/m1", "true").endsWith(ExitCode.SUCCESS);
    }

    @Test
    void emptyPoolIsRepairedFromAMemberThatDidNotServeLast() throws IOException {
        pool("dead1", 2);
        succeed("dev fail dead1/m2");
        awaitExplained("dead1/m2", "RULING_MAJORITY_DOWN");
        succeed("pool wait dead1");
        succeed("dev fail dead1/m1");
        awaitEmpty("dead1");

        var running = start("--pool dead1", GATED);
        awaitFile("started.m2");
        succeed("dev heal dead1/m1");
        succeed("dev heal dead1/m2");
        touch("go");
        running.join().endsWith(ExitCode.SUCCESS).prints("turn 2 of 2: dead1/m1");
    }

    @Test
    void serverLeavesAllItsPoolsButTheCommandSeesOnlyTheSelection() {
        succeed("service create site 10.60.0.80:80 a=10.60.0.81 b=10.60.0.82 --wait serving");
        succeed("service create api 10.60.0.83:80 x=10.60.0.81 y=10.60.0.82 --wait serving");
        String script = "echo $LB_POOL $LB_MEMBERS >> log";
        run("site/a --selected-only --dry-run", script).writes("turn 1: site/a\n");
        run("--host 10.60.0.81 --group-by member --dry-run", script).writes("turn 1: api/x, site/a\n");

        CommandResult stopped =
                run("--pool site --group-by name", script + "; false").endsWith(ExitCode.FAILURE);
        assertEquals(List.of("x"), drained("api"));
        run("--resume " + runId(stopped), script).endsWith(ExitCode.SUCCESS);

        assertEquals(List.of("site site/a", "site site/a", "site site/b"), log());
        assertEquals(List.of(), drained("api"));
    }

    @Test
    void clientsWithAffinityInALinkedPoolMoveBeforeTheCommand() throws IOException {
        pool("stick1", 2);
        succeed("pool create stick2 --follow stick1 --port 443 --monitor tcp --affinity-timeout 1h");
        succeed("member enable --pool stick1 --wait serving");
        awaitExplained("stick2/m1", "RULING_MAJORITY_UP");
        succeed("pool wait stick2");
        var running = start("stick1/m1", GATED);
        awaitFile("started.m1");
        String history = cluster.run("pool history stick2 -o json").out();
        touch("go");

        running.join().endsWith(ExitCode.SUCCESS).prints("moved the remaining clients");
        assertTrue(history.contains("clients of m1 released: run "), history);
    }

    @Test
    void unreachableNodeWithALiveSwitchBlocksTheCommandUntilItIsDown() {
        succeed("dev freeze n3");
        try {
            CommandResult stopped = run("web/be1 --timeout 12s", "touch wrong")
                    .endsWith(ExitCode.FAILURE)
                    .prints("the switch of the unreachable node n3");
            assertFalse(Files.exists(directory.resolve("wrong")));
            succeed("dev fail node n3");
            run("--resume " + runId(stopped), "true").endsWith(ExitCode.SUCCESS);
        } finally {
            succeed("dev heal");
        }
    }
}
