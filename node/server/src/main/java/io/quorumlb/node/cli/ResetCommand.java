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
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code lbnode reset}. */
@Command(
        name = "reset",
        description = {
            "Move this node's Raft log aside, so that the node starts empty.",
            "Use it for a damaged log, for a node that was left out of a recovery, and before a restore. Nothing is"
                    + " deleted. Stop the node first; its switch keeps forwarding."
        },
        footer = {"  lbnode reset", "  lbnode reset --node n2"})
final class ResetCommand implements NodeCommand {
    private static final String NODE = "--node";

    @Parameters(arity = "0..1", paramLabel = "FILE", description = FILE_DESCRIPTION)
    private Path file = Path.of(DEFAULT_FILE);

    @Option(names = NODE, paramLabel = "ID", description = "Confirm the node ID without a prompt.")
    private Optional<String> node = Optional.empty();

    @Override
    public ExitCode run(Environment environment) throws IOException, ConfigurationException {
        Logging.errorsOnly();
        PrintStream out = environment.out();
        NodeConfiguration configuration = ConfigurationFile.load(file);
        StoppedLog.requireStopped(configuration.log());
        if (!StoppedLog.exists(configuration.log())) {
            out.printf("Node %s has no Raft log; there is nothing to reset.%n", configuration.self());
            return ExitCode.OK;
        }
        environment
                .confirmation()
                .require(
                        "Node %s of cluster %s will discard its committed state and must get it from the other nodes or from a backup."
                                .formatted(configuration.self(), configuration.clusterId()),
                        new TreeSet<>(List.of(configuration.self().value())),
                        NODE,
                        node);
        Optional<Path> aside = StoppedLog.moveAside(configuration.log());
        DataOwner.restore(configuration.log());
        out.printf(
                "Node %s will start empty. Its old Raft log is kept in %s.%nTo rejoin the cluster, start the node and run 'lbctl node replace %s' on another node.%n",
                configuration.self(), aside.map(Path::toString).orElse(""), configuration.self());
        return ExitCode.OK;
    }
}
