package io.quorumlb.node.cli;

import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.setup.NetworkSetup;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;

/** Implements {@code lbnode setup}, which creates, checks or removes the host network. */
final class SetupCommand {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    private final NodeConfiguration configuration;
    private final Path file;
    private final PrintStream out;

    SetupCommand(NodeConfiguration configuration, Path file, PrintStream out) {
        this.configuration = configuration;
        this.file = file;
        this.out = out;
    }

    /**
     * Runs the command.
     *
     * @return false if a check found pending steps
     * @throws IOException if a step fails; the message gives the cause and the remedy
     */
    boolean run(SetupMode mode) throws IOException {
        if (configuration.links().isEmpty() && mode != SetupMode.UNDO) {
            out.printf(
                    "%s has no 'links' section: the network of node %s is managed externally.%n",
                    file, configuration.self());
            return true;
        }
        var setup = new NetworkSetup(configuration.network(), out);
        switch (mode) {
            case MAKE -> {
                int done = setup.apply();
                out.println(
                        done == 0
                                ? "The network is already set up; nothing was changed."
                                : "The network of node %s is ready.".formatted(configuration.self()));
            }
            case CHECK -> {
                int left = setup.check();
                out.println(
                        left == 0
                                ? "The network is set up."
                                : "%d pending; to apply: lbnode setup %s".formatted(left, file));
                return left == 0;
            }
            case UNDO -> {
                requireStopped();
                int done = setup.undo();
                out.println(done == 0 ? "There was nothing to undo." : "Reverted the network setup.");
            }
        }
        return true;
    }

    /** Requires a stopped node, because a running one would repair whatever is removed. */
    private void requireStopped() throws IOException {
        int port = configuration.ports().api();
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                    Math.toIntExact(CONNECT_TIMEOUT.toMillis()));
        } catch (IOException _) {
            return;
        }
        throw new IOException(
                "node %s is running (port %d is open) and needs its network: stop it first, for example with 'systemctl stop quorumlb-node'"
                        .formatted(configuration.self(), port));
    }
}
