package io.quorumlb.node.probe;

import io.netty.pkitesting.X509Bundle;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** OpenSSL's test server on loopback. It returns a status page for every request. */
final class OpensslServer implements AutoCloseable {
    private final Process process;
    private final int port;

    OpensslServer(X509Bundle certificate, List<String> options) throws IOException {
        var command = new ArrayList<>(List.of("openssl", "s_server", "-accept", "127.0.0.1:0", "-www"));
        command.addAll(List.of("-cert", certificate.toTempCertChainPem().getPath()));
        command.addAll(List.of("-key", certificate.toTempPrivateKeyPem().getPath()));
        command.addAll(options);
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
        port = awaitPort(process.inputReader(StandardCharsets.UTF_8));
    }

    private static int awaitPort(BufferedReader output) throws IOException {
        var printed = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith("ACCEPT ")) {
                return Integer.parseInt(line.substring(line.lastIndexOf(':') + 1));
            }
            printed.append(line).append('\n');
        }
        throw new IOException("openssl s_server did not start: " + printed);
    }

    int port() {
        return port;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
