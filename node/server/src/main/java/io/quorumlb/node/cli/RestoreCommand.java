package io.quorumlb.node.cli;

import io.quorumlb.backup.BackupFile;
import io.quorumlb.backup.BackupHeader;
import io.quorumlb.backup.Passphrase;
import io.quorumlb.consensus.machine.edit.AddressChecks;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.raft.ClusterBootstrap;
import io.quorumlb.consensus.raft.StoppedLog;
import io.quorumlb.consensus.wire.SnapshotSecrets;
import io.quorumlb.node.config.ConfigurationException;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.text.TextFile;
import io.quorumlb.text.UnreadableFileException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code lbnode restore}. */
@Command(
        name = "restore",
        description = {
            "Seed a new node from a backup.",
            "Restore the same backup on every node of the new cluster, then start them. A node that already has a Raft"
                    + " log is not changed."
        },
        footer = {"  lbnode restore lb.backup", "  lbnode restore lb.backup --passphrase-file secret --identity staging"
        })
final class RestoreCommand implements NodeCommand {
    private static final String IDENTITY = "--identity";
    private static final int PASSPHRASE_MAX = 4_096;

    @Parameters(index = "0", paramLabel = "BACKUP", description = "A file that 'lbctl backup' wrote.")
    private Path backupFile = Path.of("");

    @Parameters(index = "1", arity = "0..1", paramLabel = "FILE", description = FILE_DESCRIPTION)
    private Path file = Path.of(DEFAULT_FILE);

    @Option(names = "--passphrase-file", paramLabel = "PATH", description = "The passphrase of an encrypted backup.")
    private Optional<Path> passphraseFile = Optional.empty();

    @Option(
            names = IDENTITY,
            paramLabel = "CLUSTER",
            description = "This node's cluster ID. Required if it differs from the backup's.")
    private Optional<String> identity = Optional.empty();

    @Override
    public ExitCode run(Environment environment) throws IOException, ConfigurationException {
        Logging.errorsOnly();
        PrintStream out = environment.out();
        NodeConfiguration configuration = ConfigurationFile.load(file);
        BackupFile backup;
        ClusterState state;
        try {
            backup = BackupFile.read(bytes(backupFile, BackupFile.BYTES_MAX), passphrase(passphraseFile));
            state = ClusterBootstrap.state(ClusterBootstrap.restorable(backup));
        } catch (UnreadableFileException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException("%s %s".formatted(backupFile, e.getMessage()), e);
        }
        requireIdentity(backup.header(), configuration, identity);
        requireOwnAddresses(configuration, state);
        if (StoppedLog.exists(configuration.log())) {
            throw new IOException(
                    "node %s already has a Raft log in %s. To replace that cluster: stop the node, run 'lbnode reset' to move the log aside, then restore again"
                            .formatted(configuration.self(), configuration.log()));
        }
        ClusterBootstrap.restore(configuration.log(), backup);
        DataOwner.restore(configuration.log());
        printSummary(out, configuration, backup.header(), state);
        return ExitCode.OK;
    }

    private static byte[] bytes(Path file, int bytesMax) throws IOException {
        try {
            return TextFile.bytes(file, bytesMax);
        } catch (UnreadableFileException e) {
            throw new IOException("%s: %s".formatted(file, e.reason()), e);
        }
    }

    private static Optional<Passphrase> passphrase(Optional<Path> file) throws IOException {
        if (file.isEmpty()) {
            return Optional.empty();
        }
        try {
            // Decoded as by lbctl backup, which drops a byte order mark.
            return Optional.of(
                    new Passphrase(TextFile.read(file.get(), PASSPHRASE_MAX).strip()));
        } catch (UnreadableFileException e) {
            throw new IOException("%s: %s".formatted(file.get(), e.reason()), e);
        }
    }

    /**
     * Requires confirmation to restore under another cluster ID, because the copy would serve the same VIPs as the
     * original.
     */
    private static void requireIdentity(
            BackupHeader header, NodeConfiguration configuration, Optional<String> confirmed) throws IOException {
        String clusterId = configuration.clusterId();
        if (confirmed.isPresent() && !confirmed.get().strip().equalsIgnoreCase(clusterId)) {
            throw new IOException(
                    "%s %s does not match this node's cluster ID '%s': see cluster.id in its configuration"
                            .formatted(IDENTITY, confirmed.get(), clusterId));
        }
        if (confirmed.isEmpty() && !header.cluster().equals(clusterId)) {
            throw new IOException(
                    "the backup is from cluster '%s', but this node belongs to '%s'. To create a new cluster with the same VIPs, add %s %s"
                            .formatted(header.cluster(), clusterId, IDENTITY, clusterId));
        }
    }

    /** Checks all nodes, so that the first restore fails instead of the last. */
    private static void requireOwnAddresses(NodeConfiguration configuration, ClusterState state) throws IOException {
        for (var node : configuration.nodes().entrySet()) {
            Optional<String> user = AddressChecks.describeAnswered(state, node.getValue());
            if (user.isPresent()) {
                throw new IOException(
                        "the address %s of node %s is %s in the backup, so the cluster would take that host's traffic: give the host another address, also in cluster.nodes on every node"
                                .formatted(node.getValue(), node.getKey(), user.get()));
            }
        }
    }

    private void printSummary(
            PrintStream out, NodeConfiguration configuration, BackupHeader header, ClusterState state) {
        out.printf(
                "Node %s will start with the state of cluster %s from %s, entry %d: %s.%n",
                configuration.self(), header.cluster(), header.time(), header.entry(), StateSummary.of(state));
        Stream.concat(header.leftOut().stream(), SnapshotSecrets.omitted(state).stream())
                .distinct()
                .forEach(secret -> out.printf("  not in the backup, set it again once the cluster runs: %s%n", secret));
        if (state.model().pools().values().stream()
                .anyMatch(pool -> pool.monitor().check().omittedSecret().isPresent())) {
            out.println("  until then, every probe of these pools fails");
        }
        SortedSet<NodeId> unknownNodes = state.model().segments().values().stream()
                .flatMap(segment -> segment.preferredOwners().stream())
                .filter(node -> !configuration.nodes().containsKey(node)
                        || configuration.witnesses().contains(node))
                .collect(Collectors.toCollection(TreeSet::new));
        if (!unknownNodes.isEmpty()) {
            out.printf(
                    "  segments have gateways for nodes that are not in this cluster, or are witnesses: %s; reassign them with 'lbctl segment set'%n",
                    unknownNodes);
        }
        SortedSet<NodeId> others = new TreeSet<>(configuration.nodes().keySet());
        others.remove(configuration.self());
        if (!others.isEmpty()) {
            out.printf("next: restore the same file on %s (%s)%n", others, backupFile.getFileName());
        }
        out.println(
                "then: start the nodes, for example with 'systemctl start quorumlb-node', and check 'lbctl status'");
    }
}
