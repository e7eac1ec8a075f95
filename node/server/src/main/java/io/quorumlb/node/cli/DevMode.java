package io.quorumlb.node.cli;

import java.io.IOException;
import java.io.PrintStream;

/** The cluster behind {@code lbnode dev}. The module node/dev provides it through {@link java.util.ServiceLoader}. */
public interface DevMode {
    /**
     * The options of a dev cluster.
     *
     * @param port the first of its ports, 1024..65500
     * @param example true to start with the example configuration
     * @param witness true to make the third node a witness
     * @param traffic true to simulate clients
     */
    record Options(int port, boolean example, boolean witness, boolean traffic) {
        private static final int PORT_MIN = 1_024;
        /** The highest first port. */
        public static final int PORT_MAX = 65_500;

        /** Creates the options of a cluster without a witness and without traffic. */
        public Options(int port, boolean example) {
            this(port, example, false, false);
        }

        /** Checks the range of the port. */
        public Options {
            if (port < PORT_MIN || port > PORT_MAX) {
                throw new IllegalArgumentException(
                        "--port %d is outside %d..%d: it is the first of 25 consecutive ports"
                                .formatted(port, PORT_MIN, PORT_MAX));
            }
        }
    }

    /**
     * Runs a cluster until the thread is interrupted.
     *
     * @throws IOException if the cluster cannot start; the message is meant for the developer
     */
    void run(Options options, PrintStream out) throws IOException, InterruptedException;
}
