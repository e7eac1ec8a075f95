package io.quorumlb.node.main;

import io.quorumlb.consensus.raft.StoppedLog;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** {@code lbnode reset}: makes a node a new one, and keeps what it had. */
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
     * Does it.
     *
     * @throws IllegalArgumentException if the words are wrong
     * @throws ConfigurationException if the node's configuration is wrong
     * @throws IOException if it cannot be done, or was not confirmed: the node is as it was
     */
    void run(List<String> arguments) throws IOException, ConfigurationException {
        CommandOptions options = CommandOptions.parse(arguments, List.of(NODE));
        NodeConfiguration configuration = ConfigurationFile.load(options.configuration(0));
        StoppedLog.requireStopped(configuration.log());
        if (!StoppedLog.isThere(configuration.log())) {
            out.printf("Node %s has no log: it begins anew as it is.%n", configuration.self());
            return;
        }
        confirmation.require(
                "Node %s of cluster %s forgets all that its cluster has committed, and gets it from others or from a backup."
                        .formatted(configuration.self(), configuration.clusterId()),
                new TreeSet<>(List.of(configuration.self().value())),
                NODE,
                options.value(NODE));
        Optional<Path> aside = StoppedLog.setAside(configuration.log());
        out.printf(
                "Node %s begins anew at its next start. Its log is kept in %s.%nTo have it back in its cluster, start it and type 'lbctl node replace %s' on another node.%n",
                configuration.self(), aside.map(Path::toString).orElse(""), configuration.self());
    }
}
