package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.testbed.LabScript;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Tests a deploy by the JavaScript client through a follower, under traffic. */
@SharedClusterTest
@Order(1)
final class ClientIT {

    private static final String TARGET = "10.99.0.40:80";
    private static final String PAUSE_SECONDS = "8";

    /** Traffic continues until this file exists on the client, however long the changes take. */
    private static final String ENOUGH = "/tmp/deployed";

    private static final String TRAFFIC_SECONDS_MAX = "120";
    private static final String SERVES = " wait until all members take traffic: ";
    private static final String CHANGED = " revert the weight: ";
    private static final Pattern CHANGE = Pattern.compile(
            "(\\S+Z) (drain m1|enable m1|change the weight of m1|revert the weight): .*\\((\\d+) ms\\)");
    private static final Pattern DELETE = Pattern.compile("(\\S+Z) delete the service.*\\((\\d+) ms\\)");

    /** A table change may break a connection that started this shortly before it. */
    private static final double UNDER_WAY_SECONDS = 0.5;

    /** Seconds since 1970. */
    private record Span(double from, double to) {
        static Span of(Matcher line) {
            double end = Instant.parse(line.group(1)).toEpochMilli() / 1000.0;
            return new Span(end - Integer.parseInt(line.group(line.groupCount())) / 1000.0, end);
        }

        boolean mayBreak(Traffic.Connection connection) {
            return connection.startedAt() > from - UNDER_WAY_SECONDS && connection.startedAt() < to;
        }
    }

    @Test
    void noConnectionIsLostWhileAMemberIsOutAndBackAgain(Lab lab) throws IOException, InterruptedException {
        NodeApi follower = lab.api(Lab.others(lab.leader()).getFirst());
        Process client =
                new ProcessBuilder(command(follower)).redirectErrorStream(true).start();
        List<String> reported = new ArrayList<>();
        try (BufferedReader output = client.inputReader(StandardCharsets.UTF_8)) {
            String line = output.readLine();
            while (line != null && !line.contains(SERVES)) {
                reported.add(line);
                line = output.readLine();
            }
            reported.add(String.valueOf(line));
            assertTrue(line != null, () -> String.join("\n", reported));
            PollTimer.start().until("an answer from " + TARGET, () -> {
                Traffic one = Traffic.send(lab.container("client"), TARGET, "--count", "1", "--timeout", "0.5");
                return one.answered() == 1 ? Optional.empty() : Optional.of(one.toString());
            });
            CompletableFuture<Traffic> traffic = trafficMeanwhile(lab.container("client"));
            output.lines().forEach(next -> {
                reported.add(next);
                if (next.contains(CHANGED)) {
                    lab.container("client").run("touch", ENOUGH);
                }
            });
            assertEquals(0, client.waitFor(), () -> String.join("\n", reported));
            compare(reported, traffic.join());
        } finally {
            lab.container("client").run("touch", ENOUGH);
            client.destroy();
        }
        lab.awaitConverged(Lab.ALL);
    }

    private static CompletableFuture<Traffic> trafficMeanwhile(Container client) {
        client.run("rm", "-f", ENOUGH);
        return CompletableFuture.supplyAsync(
                () -> Traffic.send(client, TARGET, "--rate", "50", "--seconds", TRAFFIC_SECONDS_MAX, "--until", ENOUGH),
                command -> Thread.ofVirtual().name("traffic").start(command));
    }

    private static List<String> command(NodeApi node) {
        List<String> command = new ArrayList<>(List.of(
                "node",
                LabScript.ROOT.resolve("verify/js-client/orchestrate.js").toString(),
                "--endpoint",
                node.address() + ":7400",
                "--vip",
                TARGET,
                // Another test has a range listener that includes the default port.
                "--member",
                "10.20.0.2:8101",
                "--member",
                "10.20.0.3:8101",
                "--pause-seconds",
                PAUSE_SECONDS));
        Path access = LabScript.ROOT.resolve("cluster-compose/.state/access");
        if (Files.exists(access.resolve("admin.key"))) {
            // The lab requires client certificates.
            command.addAll(List.of("--ca", access.resolve("ca.crt").toString()));
            command.addAll(List.of("--cert", access.resolve("admin.crt").toString()));
            command.addAll(List.of("--key", access.resolve("admin.key").toString()));
        }
        return command;
    }

    private static void compare(List<String> reported, Traffic traffic) {
        String all = String.join("\n", reported);
        List<Span> changes = spans(CHANGE, reported);
        assertEquals(4, changes.size(), all);
        double first = traffic.each().getFirst().startedAt();
        double last = traffic.each().getLast().startedAt();
        assertTrue(
                first < changes.getFirst().from() && changes.getLast().to() < last,
                () -> "traffic from " + first + " to " + last + " does not cover the changes of " + all);
        assertTrue(last < spans(DELETE, reported).getFirst().from(), () -> "traffic went on for too long: " + all);
        List<Traffic.Connection> lost =
                traffic.each().stream().filter(Traffic.Connection::lost).toList();
        List<Traffic.Connection> inPeace = lost.stream()
                .filter(connection -> changes.stream().noneMatch(change -> change.mayBreak(connection)))
                .toList();
        Measurements.print(
                "deploy by the Node client beside 50 connections/s: %d of %d lost, %d of them apart from a change",
                lost.size(), traffic.connections(), inPeace.size());
        assertEquals(List.of(), inPeace, traffic + "\n" + all);
        assertTrue(lost.size() <= changes.size(), traffic + "\n" + all);
    }

    private static List<Span> spans(Pattern pattern, List<String> reported) {
        return reported.stream()
                .map(pattern::matcher)
                .filter(Matcher::matches)
                .map(Span::of)
                .toList();
    }
}
