package io.quorumlb.node.core.vip;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.node.core.ranking.NodeRanking;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Plans the commit of the MAC addresses that the nodes report. Flows that name a peer then depend on the committed
 * state alone, so a restarted controller finds them unchanged.
 */
final class LinkRegistration {
    private LinkRegistration() {}

    /** Returns the command that brings the committed links up to date; empty if they are. */
    static Optional<Command> change(ClusterState cluster, NodeRanking ranking) {
        SortedMap<NodeId, SortedMap<String, NodeLink>> changed = new TreeMap<>();
        // A restored cluster may have other nodes.
        cluster.nodeLinks().keySet().stream()
                .filter(node -> !ranking.forwarders().contains(node))
                .forEach(node -> changed.put(node, new TreeMap<>()));
        ranking.forwarders()
                .forEach(node -> ranking.report(node)
                        .filter(_ -> ranking.isHeard(node))
                        .ifPresent(report -> {
                            // A link stays committed while its node does not report it, as after a start.
                            SortedMap<String, NodeLink> links =
                                    new TreeMap<>(cluster.ownership().linksOf(node));
                            links.putAll(report.gateways().links());
                            if (!links.equals(cluster.ownership().linksOf(node))) {
                                changed.put(node, links);
                            }
                        }));
        return changed.isEmpty() ? Optional.empty() : Optional.of(new Command.SetNodeLinks(changed));
    }
}
