package io.quorumlb.node.cli;

import io.quorumlb.backup.BackupFile;
import io.quorumlb.backup.BackupHeader;
import io.quorumlb.backup.Passphrase;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.raft.ClusterBootstrap;
import io.quorumlb.consensus.raft.StoppedLog;
import io.quorumlb.node.config.ConfigurationException;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.text.TextFile;
import io.quorumlb.text.UnreadableFileException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Implements {@code lbnode restore}, which seeds a new node from a backup. */
final class RestoreCommand {
    static final String USAGE = """
            usage: lbnode restore BACKUP [FILE]
            Has this node begin with what is in BACKUP, a file of 'lbctl backup', at its first start. Do the same on every node
            of the new cluster, with the same BACKUP, then start them. A node that has a log already is left alone.
              FILE                   the node's configuration; /etc/quorumlb/node.yaml if it is not named
              --passphrase-file F    for a backup that is encrypted
              --identity CLUSTER     for a cluster with another id than the backup's: its id, to show that it is meant""";

    private static final String PASSPHRASE = "--passphrase-file";
    private static final String IDENTITY = "--identity";
    private static final int PASSPHRASE_MAX = 4_096;

    private final PrintStream out;

    RestoreCommand(PrintStream out) {
        this.out = out;
    }

    /**
     * Runs the command.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     * @throws ConfigurationException if the node's configuration is invalid
     * @throws IOException if the restore fails; the node is unchanged
     */
    void run(List<String> arguments) throws IOException, ConfigurationException {
        CommandOptions options = CommandOptions.parse(arguments, List.of(PASSPHRASE, IDENTITY));
        if (options.files().isEmpty()) {
            throw new IllegalArgumentException("which backup? Name the file that 'lbctl backup' has written");
        }
        Path file = options.files().getFirst();
        NodeConfiguration configuration = ConfigurationFile.load(options.configuration(1));
        BackupFile backup;
        ClusterState state;
        try {
            backup = BackupFile.read(bytes(file, BackupFile.BYTES_MAX), passphrase(options.value(PASSPHRASE)));
            state = ClusterBootstrap.state(backup);
        } catch (UnreadableFileException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException("%s %s".formatted(file, e.getMessage()), e);
        }
        requireIdentity(backup.header(), configuration, options.value(IDENTITY));
        if (StoppedLog.exists(configuration.log())) {
            throw new IOException(
                    "node %s already has a Raft log in %s. To replace that cluster: stop the node, run 'lbnode reset' to move the log aside, then restore again"
                            .formatted(configuration.self(), configuration.log()));
        }
        ClusterBootstrap.restore(configuration.log(), backup);
        printSummary(configuration, backup.header(), state, file);
    }

    private static byte[] bytes(Path file, int bytesMax) throws IOException {
        try {
            return TextFile.bytes(file, bytesMax);
        } catch (UnreadableFileException e) {
            throw new IOException("%s: %s".formatted(file, e.reason()), e);
        }
    }

    private static Optional<Passphrase> passphrase(Optional<String> file) throws IOException {
        if (file.isEmpty()) {
            return Optional.empty();
        }
        String text = new String(bytes(Path.of(file.get()), PASSPHRASE_MAX), StandardCharsets.UTF_8).strip();
        return Optional.of(new Passphrase(text));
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

    private void printSummary(NodeConfiguration configuration, BackupHeader header, ClusterState state, Path file) {
        out.printf(
                "Node %s will start with the state of cluster %s from %s, entry %d: %s.%n",
                configuration.self(), header.cluster(), header.time(), header.entry(), StateSummary.of(state));
        header.leftOut()
                .forEach(secret -> out.printf("  not in the backup, set it again once the cluster runs: %s%n", secret));
        SortedSet<NodeId> unknownNodes = state.model().segments().values().stream()
                .flatMap(segment -> segment.preferredOwners().stream())
                .filter(node -> !configuration.nodes().containsKey(node))
                .collect(Collectors.toCollection(TreeSet::new));
        if (!unknownNodes.isEmpty()) {
            out.printf(
                    "  segments have gateways for nodes that are not in this cluster: %s; reassign them with 'lbctl segment set'%n",
                    unknownNodes);
        }
        SortedSet<NodeId> others = new TreeSet<>(configuration.nodes().keySet());
        others.remove(configuration.self());
        if (!others.isEmpty()) {
            out.printf("next: restore the same file on %s (%s)%n", others, file.getFileName());
        }
        out.println(
                "then: start the nodes, for example with 'systemctl start quorumlb-node', and check 'lbctl status'");
    }
}
