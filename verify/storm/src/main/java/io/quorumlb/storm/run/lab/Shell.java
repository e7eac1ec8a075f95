package io.quorumlb.storm.run.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Starts the commands through which a storm acts on the lab. Script names are relative to the checkout. */
@FunctionalInterface
public interface Shell {
    /** Ends a command that hangs. */
    long LIMIT_SECONDS = 120;

    /** Starts a command, with its standard error merged into its output. */
    Process start(List<String> command) throws IOException;

    /**
     * Returns the shell of a checkout. Each command gets its own session, so that Ctrl-C reaches only the storm, which
     * then ends the faults before the traffic.
     */
    static Shell in(Path checkout) {
        return command -> new ProcessBuilder(
                        Stream.concat(Stream.of("setsid"), command.stream()).toList())
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .start();
    }

    /**
     * Runs a command and returns its output.
     *
     * @throws IllegalStateException with the output, unless it exits with 0
     */
    default String run(List<String> command) {
        try {
            Process process = start(command);
            process.getOutputStream().close();
            CompletableFuture.delayedExecutor(LIMIT_SECONDS, TimeUnit.SECONDS).execute(process::destroyForcibly);
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int status = process.onExit().join().exitValue();
            if (status != 0) {
                throw new IllegalStateException(
                        "'%s' exited with %s: %s".formatted(String.join(" ", command), status, output.strip()));
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run '%s'".formatted(String.join(" ", command)), e);
        }
    }

    /** Runs a line of bash in a host's container, as {@link #run} does. */
    default String runIn(String host, String line) {
        return run(List.of("docker", "exec", "quorumlb-" + host, "bash", "-c", line));
    }
}
