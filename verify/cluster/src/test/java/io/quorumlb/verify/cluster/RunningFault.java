package io.quorumlb.verify.cluster;

import io.quorumlb.ovs.testbed.LabScript;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/** A fault of {@code chaos/} that lasts until it is closed. */
final class RunningFault implements AutoCloseable {
    /** Heals the fault if this JVM dies. */
    private static final String LENGTH_MAX = "10m";

    private final Process script;
    private final BufferedReader output;
    private final Instant begun;

    /** Starts a script, and returns once its fault is in effect. */
    RunningFault(String name, String target) {
        try {
            script = new ProcessBuilder(LabScript.ROOT.resolve("chaos/" + name).toString(), target, LENGTH_MAX)
                    .redirectErrorStream(true)
                    .start();
            output = script.inputReader(StandardCharsets.UTF_8);
            begun = awaitPhase("begin");
            awaitPhase("active");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + name, e);
        }
    }

    /** Returns a time just before the fault took effect. */
    Instant begun() {
        return begun;
    }

    private Instant awaitPhase(String phase) throws IOException {
        String last = "";
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            System.out.println(line);
            if (line.endsWith(" " + phase)) {
                return Instant.parse(line.substring(0, line.indexOf(' ')));
            }
            last = line;
        }
        throw new IllegalStateException("the script ended before the phase '%s': %s".formatted(phase, last));
    }

    /** Returns once the fault is healed. Unlike {@link Process#destroy}, the handle leaves the script's output open. */
    void heal() {
        script.toHandle().destroy();
        output.lines().forEach(System.out::println);
        script.onExit().join();
    }

    @Override
    public void close() {
        heal();
    }
}
