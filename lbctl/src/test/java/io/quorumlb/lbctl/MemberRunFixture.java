package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of {@code lbnode dev}, and the means to run commands for its members. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MemberRunFixture {
    private static final Pattern RESUME = Pattern.compile("--resume (\\w+)");

    /** Announces its start, and waits until the test lets it end. */
    static final String GATED = "touch started.$LB_MEMBER; until [ -e go ]; do sleep 0.05; done";

    RunningDevCluster cluster;
    int lastPort = 9000;

    @TempDir
    Path directory = Path.of("");

    private final int clusterPort;

    MemberRunFixture(int clusterPort) {
        this.clusterPort = clusterPort;
    }

    @BeforeAll
    void start() throws IOException {
        cluster = new RunningDevCluster(clusterPort);
    }

    @AfterAll
    void stop() throws InterruptedException {
        cluster.stop();
    }

    /** Creates a pool whose members m1, m2, ... serve at 10.20.0.101, 10.20.0.102, ... */
    void pool(String name, int size) {
        int port = ++lastPort;
        cluster.run("pool create %s --slots 256 --monitor tcp --interval 200ms --probe-timeout 100ms --flap-limit 0"
                        .formatted(name))
                .endsWith(ExitCode.SUCCESS);
        for (int i = 1; i <= size; i++) {
            cluster.run("member create m%d 10.20.0.%d:%d --pool %s --label app=%s"
                            .formatted(i, 100 + i, port, name, name.substring(0, name.length() - 1)))
                    .endsWith(ExitCode.SUCCESS);
        }
        cluster.run("member enable --pool %s --wait serving".formatted(name)).endsWith(ExitCode.SUCCESS);
    }

    CommandResult run(String options, String script) {
        List<String> arguments = new ArrayList<>(List.of(("member run " + options).split(" ")));
        if (!options.contains("--deadline")) {
            arguments.addAll(List.of("--deadline", "0"));
        }
        arguments.addAll(List.of("--", "sh", "-c", "cd \"$0\" && " + script, directory.toString()));
        return cluster.runWithFailover(arguments);
    }

    CompletableFuture<CommandResult> start(String options, String script) {
        return CompletableFuture.supplyAsync(() -> run(options, script), Thread.ofPlatform()::start);
    }

    void awaitFile(String name) {
        cluster.runUntil("cluster leader", _ -> Files.exists(directory.resolve(name)));
    }

    void touch(String name) throws IOException {
        Files.writeString(directory.resolve(name), "");
    }

    List<String> log() {
        try {
            return Files.readAllLines(directory.resolve("log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the names of a pool's drained members. */
    List<String> drained(String pool) {
        return cluster.readLinearizably("member list " + pool)
                .out()
                .lines()
                .filter(line -> line.matches(pool + " .* drained .*"))
                .map(line -> line.split(" +", -1)[1])
                .toList();
    }

    static String runId(CommandResult stopped) {
        Matcher matcher = RESUME.matcher(stopped.err());
        assertTrue(matcher.find(), stopped::err);
        return matcher.group(1);
    }
}
