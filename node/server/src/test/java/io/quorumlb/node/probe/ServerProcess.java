package io.quorumlb.node.probe;

import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** An installed server program that listens on a loopback port. */
final class ServerProcess implements AutoCloseable {
    private static final int ATTEMPTS = 5;

    private final Process process;
    private final int port;

    private ServerProcess(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /**
     * Starts the program, on another port if it exits because the first was taken.
     *
     * @param command the words, separated by spaces, with PORT for the port
     * @param ready the text that the program prints once it listens
     */
    static ServerProcess start(Path directory, String command, String ready) throws IOException, InterruptedException {
        String program = command.split(" ", 2)[0];
        Prerequisites.program(program);
        Path log = directory.resolve("server.log");
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int port = freePort();
            Process process = new ProcessBuilder(
                            command.replace("PORT", "" + port).split(" ", -1))
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                while (!process.waitFor(Duration.ofMillis(20))) {
                    if (Files.readString(log).contains(ready)) {
                        return new ServerProcess(process, port);
                    }
                }
            } catch (InterruptedException e) {
                process.destroyForcibly();
                throw e;
            }
        }
        throw new IOException(program + " did not start: " + Files.readString(log));
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    int port() {
        return port;
    }

    @Override
    public void close() {
        var _ = process.destroyForcibly().onExit().join();
    }
}
