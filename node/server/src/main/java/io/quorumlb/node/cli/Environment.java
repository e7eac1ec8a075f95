package io.quorumlb.node.cli;

import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.runtime.Node;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The process and the host that a command runs in.
 *
 * @param terminal the operator's input; empty if there is no terminal
 * @param host reads the host's name, interfaces and routes
 * @param control probes the network and starts the services
 * @param root the file system root of the data directory and the API socket, for {@code init} and {@code join}
 * @param runner runs the configured node
 */
record Environment(
        PrintStream out,
        PrintStream err,
        Optional<BufferedReader> terminal,
        Supplier<HostFacts> host,
        HostControl control,
        Path root,
        Runner runner) {
    /** Runs a node. */
    interface Runner {
        /**
         * Runs the node until it is stopped.
         *
         * @throws IOException if the node cannot start; the message is meant for the operator
         */
        void run(NodeConfiguration configuration) throws IOException, InterruptedException;
    }

    /** Returns the environment of this process. */
    static Environment ofProcess() {
        return new Environment(
                System.out,
                System.err,
                Optional.ofNullable(System.console())
                        .filter(Console::isTerminal)
                        .map(console -> new BufferedReader(console.reader())),
                HostFacts::read,
                new SystemHost(),
                Path.of("/"),
                // Wall-clock time grows between starts. If the clock was set back, peers report the higher
                // incarnation and the node moves above it.
                configuration -> Node.run(configuration, Instant.now().toEpochMilli()));
    }

    /** Returns a path of the node's configuration under {@link #root}. */
    Path resolve(Path path) {
        return root.resolve(Path.of("/").relativize(path.toAbsolutePath()));
    }

    Confirmation confirmation() {
        return new Confirmation(out, terminal);
    }
}
