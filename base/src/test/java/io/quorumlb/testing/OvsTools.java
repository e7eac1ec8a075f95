package io.quorumlb.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assertions;

/** Runs programs of this host, such as the Open vSwitch tools. */
public final class OvsTools {
    private OvsTools() {}

    /** Runs a command to its end and returns what it wrote; it must succeed. */
    public static String run(List<String> command) {
        return run(command, Map.of());
    }

    /** Runs a command with further environment to its end and returns what it wrote; it must succeed. */
    public static String run(List<String> command, Map<String, String> environment) {
        var builder = new ProcessBuilder(new ArrayList<>(command)).redirectErrorStream(true);
        builder.environment().putAll(environment);
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            Assertions.assertTrue(process.waitFor(60, TimeUnit.SECONDS), "hangs: " + command);
            Assertions.assertEquals(0, process.exitValue(), () -> command + ": " + output);
            return output;
        } catch (IOException failed) {
            throw new AssertionError(command + ": " + failed.getMessage(), failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", interrupted);
        }
    }
}
