package io.quorumlb.node.main;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.raft.Founding;
import io.quorumlb.consensus.raft.LogStart;
import io.quorumlb.node.access.PeerAccess;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.gossip.Membership;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Decides how a node without a Raft log starts one. The node queries its peers first. If they already form a cluster,
 * it must not bootstrap a second one, and it must not vote with an empty log under an ID that has voted before.
 */
final class Admission {
    private final NodeConfiguration configuration;
    private final NodeSettings settings;
    private final Path log;
    private final StartWait startWait;

    private Admission(NodeConfiguration configuration, NodeSettings settings, StartWait startWait) {
        this.startWait = startWait;
        this.configuration = configuration;
        this.settings = settings;
        this.log = configuration.raft().directory();
    }

    /**
     * Returns the node's Raft log directory. If there is none, waits until the cluster admits the node.
     *
     * @throws IOException if the directory or the peer certificates cannot be used
     */
    static LogFolder await(NodeConfiguration configuration, NodeSettings settings, StartWait startWait)
            throws IOException, InterruptedException {
        Optional<LogFolder> present = LogFolder.read(configuration.raft().directory());
        return present.isPresent() ? present.get() : new Admission(configuration, settings, startWait).await();
    }

    private LogFolder await() throws IOException, InterruptedException {
        Optional<LogFolder> prepared = LogFolder.prepared(log);
        // The survivor of a recovery bootstraps the new cluster even if it had joined the old one.
        boolean recovered = Founding.read(log).nodes().contains(settings.self());
        boolean founds = !LogFolder.left(log)
                && (recovered
                        || prepared.filter(folder -> folder.start() == LogStart.JOIN)
                                .isEmpty());
        // A restored node ignores nodes left over from the cluster that the restore replaces.
        String restored = founds ? Founding.read(log).identity() : "";
        try (PeerAccess peers =
                PeerAccess.open(configuration.peers(), settings.self(), settings.nodes(), _ -> {}, _ -> {})) {
            while (true) {
                var nodes = Membership.ask(settings, configuration.peerPorts(settings.roster()), peers::toward)
                        .filter(known -> restored.isEmpty() || known.identity().equals(restored));
                if (nodes.isEmpty() && founds) {
                    return LogFolder.begin(log, LogStart.FOUND);
                }
                String objection = nodes.map(known -> objection(known.nodes(), prepared))
                        .orElse("none of the nodes %s responds".formatted(settings.nodes()));
                if (objection.isEmpty()) {
                    ClusterNode self =
                            Objects.requireNonNull(nodes.orElseThrow().nodes().get(settings.self()));
                    LogFolder folder = LogFolder.begin(log, LogStart.JOIN, self.enrollment());
                    Founding.join(log, nodes.orElseThrow().identity());
                    return folder;
                }
                startWait.pause("to be admitted to cluster %s: %s".formatted(settings.clusterId(), objection));
            }
        }
    }

    private String objection(SortedMap<NodeId, ClusterNode> nodes, Optional<LogFolder> prepared) {
        ClusterNode self = nodes.get(settings.self());
        if (self == null) {
            return "this node is not among the cluster's nodes %s; run 'lbctl node add %s --address %s' against one of them"
                    .formatted(nodes.keySet(), settings.self(), configuration.address());
        }
        if (!self.address().equals(configuration.address())) {
            return "node %1$s is now another host, at %2$s; to move it back to this host, run 'lbctl node replace %1$s --address %3$s'"
                    .formatted(settings.self(), self.address(), configuration.address());
        }
        boolean expected = self.disk().isEmpty()
                || prepared.filter(folder -> self.accepts(self.enrollment().stamp(folder.id())))
                        .isPresent();
        return expected
                ? ""
                : "this node's Raft log is missing; run 'lbctl node replace %s' against one of the nodes %s"
                        .formatted(settings.self(), nodes.keySet());
    }
}
