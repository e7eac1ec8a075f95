package io.quorumlb.node.setup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * Runs {@code systemctl}, for {@code lbnode setup}. A running controller starts no processes.
 *
 * @param program the executable, looked up on the PATH
 */
record Systemctl(String program) {
    static final Systemctl SYSTEM = new Systemctl("systemctl");

    /**
     * Queues a reload of the unit, without waiting for it to finish. systemctl has its own timeout.
     *
     * @throws IOException if systemctl cannot be started or fails; the message has its output
     */
    void reload(String unit) throws IOException {
        Process process = new ProcessBuilder(program, "--no-block", "--no-ask-password", "reload", unit)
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
