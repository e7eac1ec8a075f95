package io.quorumlb.node.cli;

import io.quorumlb.backup.BackupFile;
import io.quorumlb.backup.BackupHeader;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.consensus.raft.ClusterBootstrap;
import io.quorumlb.consensus.raft.RaftSettings;
import io.quorumlb.consensus.raft.StoppedLog;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.config.ConfigurationException;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.NodeConfiguration;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code lbnode recover}. */
@Command(
        name = "recover",
        description = {
            "Turn this node into a single-node cluster after a permanent loss of quorum.",
            "The new cluster has this node's state. Stop the node first; its switch keeps forwarding. The old Raft log"
                    + " is moved aside, and the other nodes must join again. If several nodes survive, compare them"
                    + " with --show and choose the highest term, then the highest entry."
        },
        footer = {"  lbnode recover --show", "  lbnode recover --cluster lb --lost n2,n3"})
final class RecoverCommand implements NodeCommand {
    private static final String CLUSTER = "--cluster";
    private static final String LOST = "--lost";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    @Parameters(arity = "0..1", paramLabel = "FILE", description = FILE_DESCRIPTION)
    private Path file = Path.of(DEFAULT_FILE);

    @Option(names = "--show", description = "Print this node's last Raft log entry and state, and change nothing.")
    private boolean show;

    @Option(names = CLUSTER, paramLabel = "ID", description = "Confirm the cluster ID without a prompt.")
    private Optional<String> cluster = Optional.empty();

    @Option(
            names = LOST,
            paramLabel = "NODE,...",
            description = "Confirm, without a prompt, that all the other nodes are lost.")
    private Optional<String> lost = Optional.empty();

    @Override
    public ExitCode run(Environment environment) throws IOException, ConfigurationException {
        Logging.errorsOnly();
        PrintStream out = environment.out();
        Confirmation confirmation = environment.confirmation();
        NodeConfiguration written = ConfigurationFile.load(file);
        ClusterBootstrap bootstrap = ClusterBootstrap.inspect(written.log());
        NodeConfiguration configuration = written.withBootstrapNodes(bootstrap);
        RaftSettings settings = configuration.raft(bootstrap);
        StoppedLog.Contents last = StoppedLog.read(settings)
                .orElseThrow(() -> new IOException(
                        "node %s has no Raft log of cluster '%s' in %s: recover on another surviving node, or restore a backup"
                                .formatted(configuration.self(), configuration.clusterId(), configuration.log())));
        printState(out, configuration, last);
        if (show) {
            return ExitCode.OK;
        }
        SortedMap<NodeId, IpAddress> others = new TreeMap<>(configuration.nodes());
        if (!last.last().nodes().members().isEmpty()) {
            others.clear();
            last.last().nodes().members().forEach((node, member) -> others.put(node, member.address()));
        }
        others.remove(configuration.self());
        requireLost(configuration, others);
        out.printf(
                "%nThis node will form a new cluster with this state. Changes that %s committed and this node has not"
                        + " received are lost.%nThose nodes cannot return with their Raft logs; they must join again.%n%n",
                names(others.keySet()));
        confirmation.require(
                "This replaces cluster '%s' with a new one.".formatted(configuration.clusterId()),
                new TreeSet<>(List.of(configuration.clusterId())),
                CLUSTER,
                cluster);
        confirmation.require("These nodes are permanently lost.", names(others.keySet()), LOST, lost);
        ClusterBootstrap.recover(
                configuration.log(),
                backup(configuration, last),
                new ClusterNode(configuration.self(), configuration.address(), VotingRole.VOTER, "")
                        .withWitness(configuration.isWitness()),
                settings.groupId());
        DataOwner.restore(configuration.log());
        if (configuration.isWitness()) {
            out.printf("%nThis node is a witness: the cluster forwards nothing until another node is added.%n");
        }
        out.printf(
                "%nNode %s will start as a single-node cluster; its old Raft log is kept next to %s."
                        + "%nnext: start it, for example with 'systemctl start quorumlb-node', and check 'lbctl status'"
                        + "%nthen for each other node: run 'lbctl node add NODE --address ADDRESS' here (for a witness with --witness), run 'lbnode reset' there, and start it%n",
                configuration.self(), configuration.log());
        return ExitCode.OK;
    }

    private static void printState(PrintStream out, NodeConfiguration configuration, StoppedLog.Contents last) {
        out.printf(
                "Node %s of cluster %s: its Raft log ends with entry %d of term %d.%n  %s%n",
                configuration.self(),
                configuration.clusterId(),
                last.index(),
                last.term(),
                StateSummary.of(last.last()));
        last.warnings().forEach(warning -> out.printf("  warning: %s%n", warning));
        if (last.unconfirmed() > 0) {
            out.printf(
                    "  the last %d changes are not known to be committed; they are kept, because clients may have"
                            + " received an acknowledgement%n",
                    last.unconfirmed());
        }
    }

    /** Requires the other nodes to be down: a quorum needs no recovery, and two clusters would serve the same VIPs. */
    private static void requireLost(NodeConfiguration configuration, SortedMap<NodeId, IpAddress> others)
            throws IOException {
        if (others.isEmpty()) {
            throw new IOException("node %s is already a single-node cluster: start it".formatted(configuration.self()));
        }
        SortedSet<NodeId> alive = others.entrySet().stream()
                .filter(node ->
                        isListening(node.getValue(), configuration.ports().raft()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
        if ((alive.size() + 1) * 2 > others.size() + 1) {
            throw new IOException(
                    "nothing was changed: these nodes are still running: %s. Together with node %s they are a majority of %d: start this node, and no data is lost"
                            .formatted(String.join(", ", names(alive)), configuration.self(), others.size() + 1));
        }
        if (!alive.isEmpty()) {
            throw new IOException(
                    "nothing was changed: these nodes are still running and would serve the same VIPs as the new cluster: %s. Stop them, and compare their Raft logs with 'lbnode recover --show'"
                            .formatted(String.join(", ", names(alive))));
        }
    }

    private static boolean isListening(IpAddress address, int port) {
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(InetAddress.ofLiteral(address.toString()), port),
                    Math.toIntExact(CONNECT_TIMEOUT.toMillis()));
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private static SortedSet<String> names(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.toCollection(TreeSet::new));
    }

    private static BackupFile backup(NodeConfiguration configuration, StoppedLog.Contents last) {
        return BackupFile.of(
                new BackupHeader(
                        configuration.clusterId(),
                        configuration.self().value(),
                        Instant.now(),
                        last.index(),
                        last.last().revision(),
                        last.last().featureLevel(),
                        List.of()),
                SnapshotCodec.toWire(last.last()).toByteArray());
    }
}
