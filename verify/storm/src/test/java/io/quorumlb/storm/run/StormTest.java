package io.quorumlb.storm.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.LinearizableReadResponse;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.storm.check.Verdict;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.Disruption;
import io.quorumlb.storm.history.History;
import io.quorumlb.storm.history.HistoryReader;
import io.quorumlb.storm.history.HostLoad;
import io.quorumlb.storm.history.WatchReceived;
import io.quorumlb.storm.history.WebhookReceived;
import io.quorumlb.storm.run.api.Reads;
import io.quorumlb.storm.run.lab.Shell;
import io.quorumlb.storm.run.plan.Action;
import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.plan.Mode;
import io.quorumlb.storm.run.plan.Plan;
import io.quorumlb.storm.run.plan.Planner;
import io.quorumlb.storm.run.plan.Round;
import io.quorumlb.storm.run.plan.Step;
import io.quorumlb.storm.run.record.Poll;
import io.quorumlb.storm.run.record.Signal;
import io.quorumlb.testing.Repository;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a whole storm against a dev cluster, with the real fault scripts and a stand-in for docker. It has no traffic. */
@Tag("slow")
final class StormTest {
    private static final int PORT = 24900;
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path directory;

    private static Step step(Action action, Duration length, String... targets) {
        return new Step(Duration.ZERO, action, List.of(targets), List.of(), length);
    }

    @Test
    void stoppedStormHealsItsFaultsCompletesItsHistoryAndRestoresTheLab() throws IOException {
        var interrupted = new Round(List.of(
                step(Action.PAUSE_NODE, HOUR, "n2"),
                step(Action.KILL_MEMBER, HOUR, "be1"),
                step(Action.BACKUP, Duration.ZERO)));
        var neverReached = new Round(List.of(step(Action.MAINTENANCE, HOUR, "n3")));
        Plan plan = new Plan(
                1,
                Layout.FLAT,
                Planner.plan(1, Layout.FLAT, Layout.FLAT.modes(), Duration.ZERO).services().stream()
                        // The nodes of a dev cluster have no containers for servers.
                        .filter(service -> service.mode() != Mode.NODE_SERVERS)
                        .toList(),
                List.of(interrupted, neverReached));
        Path file = directory.resolve("history.jsonl");
        var printed = new ByteArrayOutputStream();
        var stop = new Signal();
        Thread.ofVirtual().start(() -> {
            var _ = Poll.until(
                    Duration.ofMinutes(5),
                    () -> Optional.of(printed.toString(UTF_8)).filter(text -> !text.contains("skip   kill-member")));
            stop.raise();
        });

        int exitCode;
        try (var dev = new DevLab(PORT, Layout.FLAT)) {
            String before = configuration(dev);
            var lab = new Storm.Lab(shell(), dev.cluster(), Repository.ROOT, InetAddress.getLoopbackAddress());
            exitCode = StormCommand.run(lab, plan, file, new PrintStream(printed, true, UTF_8), stop);
            System.out.println(printed.toString(UTF_8));
            assertEquals(before, configuration(dev), () -> printed.toString(UTF_8));
        }

        String output = printed.toString(UTF_8);
        assertEquals(Verdict.INCONCLUSIVE.exitCode(), exitCode, output);
        assertTrue(output.contains("kill-member: container quorumlb-be1 is not running"), output);
        History history = HistoryReader.read(file);
        assertEquals("", history.end().orElseThrow().error());
        assertEquals(
                Map.of(
                        Disruption.Kind.PAUSE_NODE,
                                List.of(Disruption.Phase.BEGIN, Disruption.Phase.ACTIVE, Disruption.Phase.HEALED),
                        Disruption.Kind.BACKUP, List.of(Disruption.Phase.BEGIN, Disruption.Phase.HEALED)),
                history.all(Disruption.class).stream()
                        .collect(Collectors.groupingBy(
                                Disruption::kind, Collectors.mapping(Disruption::phase, Collectors.toList()))));
        List<Call> calls = history.all(Call.class);
        for (String method : List.of("GetClusterStatus", "ListServices", "ListChanges")) {
            for (String node : Layout.NODES) {
                assertTrue(
                        calls.stream()
                                .anyMatch(call -> call.method().equals(method)
                                        && call.node().equals(node)
                                        && call.response().isPresent()),
                        method + " at " + node);
            }
        }
        assertTrue(calls.stream()
                .anyMatch(call -> call.node().equals("n2") && call.response().isEmpty()));
        assertTrue(history.all(WatchReceived.class).stream()
                .anyMatch(received -> received.response().getEventsCount() > 0));
        assertTrue(history.all(WebhookReceived.class).stream()
                .anyMatch(request -> request.body().contains("dns-172.30.0.")));
        List<HostLoad> load = history.all(HostLoad.class);
        assertEquals(
                load.getLast().end(),
                load.stream().mapToLong(sample -> sample.end() - sample.at()).sum());
    }

    /** Returns the configuration without the revisions of its objects. */
    private static String configuration(DevLab dev) {
        Site site = dev.client()
                .require(Reads.LINEARIZABLE_EXPORT, LinearizableReadResponse.class)
                .getExport()
                .getSite();
        return site.toString().replaceAll("revision: \\d+", "");
    }

    /** Runs copies of the scripts, which write their own log beside themselves. */
    private Shell shell() throws IOException {
        Path chaos = Files.createDirectory(directory.resolve("chaos"));
        for (String script : List.of("lib.sh", "pause-node", "kill-member")) {
            Files.copy(Repository.path("chaos", script), chaos.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.createSymbolicLink(
                directory.resolve("docker"), Repository.path("verify/storm/src/test/resources/dev-docker"));
        List<String> environment =
                List.of("env", "PATH=" + directory + ":" + System.getenv("PATH"), "DEV_API=127.0.0.1:" + (PORT + 3));
        return command -> Shell.in(directory)
                .start(Stream.concat(environment.stream(), command.stream()).toList());
    }
}
