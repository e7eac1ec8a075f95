package io.quorumlb.node.setup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs {@code systemctl}, for {@code lbnode setup}, {@code init} and {@code join}. A running controller starts no processes.
 *
 * @param program the executable, looked up on the PATH
 */
public record Systemctl(String program) {
    public static final Systemctl SYSTEM = new Systemctl("systemctl");

    /**
     * Queues a reload of the unit, without waiting for it to finish. systemctl has its own timeout.
     *
     * @throws IOException if systemctl cannot be started or fails; the message has its output
     */
    void reload(String unit) throws IOException {
        run(List.of("--no-block", "reload", unit));
    }

    /**
     * Enables the units for the next boot, and starts those that do not run.
     *
     * @throws IOException as for {@link #reload}
     */
    public void enableAndStart(List<String> units) throws IOException {
        // 'enable --now' would not report a unit that fails to start.
        for (String verb : List.of("enable", "start")) {
            run(Stream.concat(Stream.of(verb), units.stream()).toList());
        }
    }

    /**
     * Reloads the unit if it runs.
     *
     * @throws IOException as for {@link #reload}
     */
    public void reloadIfRunning(String unit) throws IOException {
        run(List.of("try-reload-or-restart", unit));
    }

    /** Makes systemd read the unit files again. */
    void reloadUnitFiles() throws IOException {
        run(List.of("daemon-reload"));
    }

    private void run(List<String> arguments) throws IOException {
        Process process = new ProcessBuilder(Stream.concat(Stream.of(program, "--no-ask-password"), arguments.stream())
                        .toList())
                .redirectErrorStream(true)
                .start();
        try (InputStream output = process.getInputStream()) {
            String text = new String(output.readAllBytes(), StandardCharsets.UTF_8).strip();
            int status = process.onExit().join().exitValue();
            if (status != 0) {
                throw new IOException("%s exited with %d: %s".formatted(program, status, text));
            }
        }
    }
}
