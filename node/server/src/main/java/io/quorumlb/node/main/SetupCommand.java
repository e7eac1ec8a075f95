package io.quorumlb.node.main;

import io.quorumlb.node.setup.NetworkSetup;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;

/** {@code lbnode setup}: says what is being done, does it, and says what comes next. */
final class SetupCommand {
    private static final Duration RUNNING_NODE_LIMIT = Duration.ofSeconds(1);

    private final NodeConfiguration configuration;
    private final Path file;
    private final PrintStream out;

    SetupCommand(NodeConfiguration configuration, Path file, PrintStream out) {
        this.configuration = configuration;
        this.file = file;
        this.out = out;
    }

    /**
     * Does what is ordered.
     *
     * @return false if there is something left to do
     * @throws IOException if it cannot be done, saying why and what helps
     */
    boolean run(SetupOrder order) throws IOException {
        if (configuration.links().isEmpty() && order != SetupOrder.UNDO) {
            out.printf(
                    "%s has no section 'links': the network of node %s is left to you.%n", file, configuration.self());
            return true;
        }
        var setup = new NetworkSetup(configuration.network(), out);
        switch (order) {
            case MAKE -> {
                int done = setup.make();
                out.println(
                        done == 0
                                ? "All of it was there already; nothing was changed."
                                : "The network of node %s is ready.".formatted(configuration.self()));
            }
            case CHECK -> {
                int left = setup.check();
                out.println(
                        left == 0
                                ? "All of it is there."
                                : "%d to do; 'lbnode setup %s' does it.".formatted(left, file));
                return left == 0;
            }
            case UNDO -> {
                requireStopped();
                int done = setup.undo();
                out.println(done == 0 ? "There was nothing to take back." : "What setup had made is taken back.");
            }
        }
        return true;
    }

    /** A node that runs would put right what is taken back. */
    private void requireStopped() throws IOException {
        int port = configuration.ports().api();
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                    Math.toIntExact(RUNNING_NODE_LIMIT.toMillis()));
        } catch (IOException _) {
            return;
        }
        throw new IOException(
                "node %s runs (port %d answers) and needs its network: stop it first, for example with 'systemctl stop quorumlb-node'"
                        .formatted(configuration.self(), port));
    }
}
