package io.quorumlb.node.cli;

import io.quorumlb.consensus.raft.StoppedLog;
import io.quorumlb.node.config.ConfigurationException;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.NodeConfiguration;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Implements {@code lbnode reset}, which moves a node's Raft log aside so that the node starts empty. */
final class ResetCommand {
    static final String USAGE = """
            usage: lbnode reset [FILE]
            Moves the log of this node beside its folder, so that it begins anew: for a node whose log is damaged, for one that was
            left behind when its cluster was recovered, and before a backup is restored. Nothing is deleted. Its switch goes on forwarding. Stop the node first.
              FILE           the node's configuration; /etc/quorumlb/node.yaml if it is not named
              --node NODE    its name, for scripts: at a terminal it is asked for""";

    private static final String NODE = "--node";

    private final PrintStream out;
    private final Confirmation confirmation;

    ResetCommand(PrintStream out, Confirmation confirmation) {
        this.out = out;
        this.confirmation = confirmation;
    }

    /**
     * Runs the command.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     * @throws ConfigurationException if the node's configuration is invalid
     * @throws IOException if the reset fails or is not confirmed; the node is unchanged
     */
    void run(List<String> arguments) throws IOException, ConfigurationException {
        CommandOptions options = CommandOptions.parse(arguments, List.of(NODE));
        NodeConfiguration configuration = ConfigurationFile.load(options.configuration(0));
        StoppedLog.requireStopped(configuration.log());
        if (!StoppedLog.exists(configuration.log())) {
            out.printf("Node %s has no Raft log; there is nothing to reset.%n", configuration.self());
            return;
        }
        confirmation.require(
                "Node %s of cluster %s will discard its committed state and must get it from the other nodes or from a backup."
                        .formatted(configuration.self(), configuration.clusterId()),
                new TreeSet<>(List.of(configuration.self().value())),
                NODE,
                options.value(NODE));
        Optional<Path> aside = StoppedLog.moveAside(configuration.log());
        out.printf(
                "Node %s will start empty. Its old Raft log is kept in %s.%nTo rejoin the cluster, start the node and run 'lbctl node replace %s' on another node.%n",
                configuration.self(), aside.map(Path::toString).orElse(""), configuration.self());
    }
}
