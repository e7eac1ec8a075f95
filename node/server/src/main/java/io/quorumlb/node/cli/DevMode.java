package io.quorumlb.node.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/** The {@code lbnode dev} command. The module node/dev provides it through {@link java.util.ServiceLoader}. */
public interface DevMode {
    /** Returns the help text. */
    String usage();

    /**
     * Runs a development cluster until the process ends.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     */
    void run(List<String> arguments, PrintStream out) throws IOException, InterruptedException;
}
