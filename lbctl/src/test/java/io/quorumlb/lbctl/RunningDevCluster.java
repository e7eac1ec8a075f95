package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.session.GlobalOptions;
import io.quorumlb.node.cli.DevMode;
import io.quorumlb.node.dev.DevProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** A cluster of {@code lbnode dev} with its example configuration, for tests that run lbctl against real nodes. */
final class RunningDevCluster {
    private static final String ENDPOINTS_LINE = "export LBCTL_ENDPOINTS=";
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);

    private final Thread program;
    private final String endpoint;
    private final String endpoints;

    /** Starts the cluster on the ports from the given one on, and returns once it serves. */
    RunningDevCluster(int port) throws IOException {
        this(new DevMode.Options(port, true));
    }

    RunningDevCluster(DevMode.Options options) throws IOException {
        var printed = new PipedInputStream(1 << 16);
        var out = new PrintStream(new PipedOutputStream(printed), true, StandardCharsets.UTF_8);
        program = Thread.ofPlatform().start(() -> {
            try {
                new DevProgram().run(options, out);
            } catch (IOException e) {
                out.println(e.getMessage());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                out.close();
            }
        });
        var lines = new BufferedReader(new InputStreamReader(printed, StandardCharsets.UTF_8));
        var log = new StringBuilder();
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            log.append(line).append('\n');
            if (line.contains(ENDPOINTS_LINE)) {
                // One node only: it reads its own writes, and gets the whole timeout.
                endpoint = line.substring(line.indexOf('=') + 1, line.indexOf(','));
                endpoints = line.substring(line.indexOf('=') + 1);
                return;
            }
        }
        throw new IOException("lbnode dev ended: " + log.toString().replace('\n', ' '));
    }

    /** Runs a command with a timeout that suffices on an overloaded host. */
    CommandResult run(String line) {
        return runWithDefaultTimeout(line + " --timeout 120s");
    }

    /** Repeats a linearizable read until it succeeds, because a node waits only a second for its read barrier. */
    CommandResult readLinearizably(String line) {
        return runUntil(line + " --linearizable", ran -> ran.status() == 0);
    }

    /** Runs a command with an additional environment variable. */
    CommandResult runWith(String variable, String value, String line) {
        return CommandResult.with(
                Map.of(GlobalOptions.ENDPOINTS_VARIABLE, endpoint, variable, value),
                Console.Colour.OFF,
                line + " --timeout 120s");
    }

    /** Runs a command exactly as given. */
    CommandResult runWithDefaultTimeout(String line) {
        return CommandResult.with(Map.of(GlobalOptions.ENDPOINTS_VARIABLE, endpoint), Console.Colour.OFF, line);
    }

    /** Runs a command through all nodes, starting with the first. */
    CommandResult runWithFailover(List<String> arguments) {
        return CommandResult.of(
                Map.of(GlobalOptions.ENDPOINTS_VARIABLE, endpoints),
                Console.Colour.OFF,
                arguments.toArray(String[]::new));
    }

    /** Returns the endpoints of all nodes. */
    String endpoints() {
        return endpoints;
    }

    /** Repeats a command until its result meets the condition, and returns that result. */
    CommandResult runUntil(String line, Predicate<CommandResult> condition) {
        long deadline = System.nanoTime() + WAIT_MAX.toNanos();
        CommandResult ran = run(line);
        while (!condition.test(ran)) {
            assertTrue(System.nanoTime() < deadline, ran::toString);
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            ran = run(line);
        }
        return ran;
    }

    /** Stops the cluster. */
    void stop() throws InterruptedException {
        program.interrupt();
        program.join();
    }
}
