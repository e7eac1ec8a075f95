package io.quorumlb.node.cli;

import io.quorumlb.node.config.ConfigurationException;
import java.io.IOException;

/** A command of {@code lbnode}, with its parsed arguments. */
interface NodeCommand {
    String DEFAULT_FILE = "/etc/quorumlb/node.yaml";
    String FILE_DESCRIPTION = "The node's configuration file. Default: " + DEFAULT_FILE + ".";

    /**
     * Runs the command. The message of each exception is meant for the operator.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     * @throws ConfigurationException if the node's configuration is invalid
     * @throws IOException if the command fails
     */
    ExitCode run(Environment environment) throws IOException, ConfigurationException, InterruptedException;
}
