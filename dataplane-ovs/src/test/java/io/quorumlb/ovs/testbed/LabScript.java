package io.quorumlb.ovs.testbed;

import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the scripts that create and change the lab. */
public final class LabScript {
    /** The checkout. */
    public static final Path ROOT = Repository.ROOT;

    private LabScript() {}

    /** Runs a script of the checkout and shows what it says. */
    public static void run(String path, String... arguments) {
        run(Map.of(), path, arguments);
    }

    /** Runs a script with more variables in its environment. */
    public static void run(Map<String, String> environment, String path, String... arguments) {
        List<String> command = new ArrayList<>(List.of(ROOT.resolve(path).toString()));
        command.addAll(List.of(arguments));
        try {
            // The test JVM's own standard output belongs to the build's protocol: nobody else may write to it.
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            builder.environment().putAll(environment);
            Process process = builder.start();
            process.inputReader(StandardCharsets.UTF_8).lines().forEach(System.out::println);
            int status = process.waitFor();
            if (status != 0) {
                throw new IllegalStateException("%s ended with status %d".formatted(path, status));
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot run " + path, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(path + " was interrupted", e);
        }
    }
}
