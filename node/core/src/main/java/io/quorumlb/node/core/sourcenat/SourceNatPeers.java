package io.quorumlb.node.core.sourcenat;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.TrafficTimers;
import io.quorumlb.ovs.pipeline.SourceNatRules.Peer;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Rates the other nodes as holders of source NAT connections. A connection that no live peer has is reset, so in doubt
 * a peer is live.
 */
final class SourceNatPeers {
    private SourceNatPeers() {}

    /** Returns the other nodes by name. */
    static SortedMap<String, Peer> of(StepContext step) {
        SortedMap<String, Peer> peers = new TreeMap<>();
        for (NodeId node : step.settings().forwarders()) {
            if (!node.equals(step.settings().self())) {
                peers.put(node.value(), rate(step, node));
            }
        }
        return peers;
    }

    /** Returns the reports of the peers that are not silent. */
    static Stream<NodeReport> reports(StepContext step) {
        return step.settings().forwarders().stream().flatMap(node -> report(step, node).stream());
    }

    private static Peer rate(StepContext step, NodeId node) {
        if (step.datapath().table().deadReceivers().contains(node)
                || (PeerPathProbe.isDead(step, node)
                        && PeerPathProbe.silence(step, node).compareTo(TrafficTimers.ABANDON_AFTER) >= 0
                        && !isCutOff(step))) {
            return Peer.FAILED;
        }
        return report(step, node)
                        .filter(report -> report.datapath().table().status() == TableStatus.FILLING)
                        .isPresent()
                ? Peer.FILLING
                : Peer.LIVE;
    }

    /** A node that is cut off takes all others for dead. */
    private static boolean isCutOff(StepContext step) {
        return step.settings().voters().stream()
                        .filter(node -> !PeerPathProbe.silent(step, node))
                        .count()
                < step.settings().majority();
    }

    private static Optional<NodeReport> report(StepContext step, NodeId node) {
        return Optional.ofNullable(step.gossip().peers().get(node))
                .filter(_ -> !PeerPathProbe.silent(step, node))
                .flatMap(PeerRecord::report);
    }
}
