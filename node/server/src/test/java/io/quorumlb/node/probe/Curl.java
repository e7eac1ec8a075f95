package io.quorumlb.node.probe;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The reference client: a check must pass wherever curl succeeds. */
record Curl(boolean success, String output) {
    static Curl run(String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(
                List.of("curl", "--disable", "--silent", "--show-error", "--fail", "--noproxy", "*", "-m", "60"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Curl(process.waitFor() == 0, output);
    }

    /** Requests the root page of a server on loopback by a name, trusting one CA file. */
    static Curl https(String name, int port, String caFile) throws IOException, InterruptedException {
        return run(
                "--cacert",
                caFile,
                "--resolve",
                "%s:%d:127.0.0.1".formatted(name, port),
                "https://%s:%d/".formatted(name, port));
    }
}
