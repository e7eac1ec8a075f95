package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gossip.state.NodePort;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Models {@code PeerLink}: cuts of the peer port alone, the fallback to the Raft port, and the checks of both ports. An
 * impairment of {@link World#gossip} instead loses the gossip on either port.
 */
final class SimPeerPorts {
    /** The time until a link counts as lost, plus a handshake. */
    private static final Duration FALLBACK_DELAY = Duration.ofMillis(2_100);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    private final World world;
    private final List<BiPredicate<NodeId, NodeId>> cuts = new ArrayList<>();
    private boolean checking;

    SimPeerPorts(World world) {
        this.world = world;
    }

    /** Cuts the connections from one node to the peer port of another, and returns the action that heals them. */
    Runnable cut(BiPredicate<NodeId, NodeId> links) {
        long fallbackAt = world.now() + FALLBACK_DELAY.toNanos();
        var loss = new SimNetwork.Impairment(
                links.and((from, to) -> world.now() < fallbackAt || isRaftCut(from, to)), 100, Duration.ZERO, 0);
        cuts.add(links);
        world.gossip.add(loss);
        world.scheduler.at(fallbackAt, world.faults::record);
        return () -> {
            cuts.remove(links);
            world.gossip.remove(loss);
        };
    }

    /** Makes the voters check each other's ports from now on. */
    void startChecks() {
        if (!checking) {
            checking = true;
            checkAll();
        }
    }

    private void checkAll() {
        for (SimNode node : world.nodes()) {
            for (SimNode peer : world.nodes()) {
                if (node != peer && node.acting() && node.state().settings().votesWith(peer.id)) {
                    check(node, peer);
                }
            }
        }
        world.scheduler.after(CHECK_INTERVAL, this::checkAll);
    }

    private void check(SimNode node, SimNode peer) {
        List<NodePort> failed = new ArrayList<>();
        if (!peer.acting()
                || world.gossip.cut(node.id, peer.id)
                || cuts.stream().anyMatch(cut -> cut.test(node.id, peer.id))) {
            failed.add(NodePort.PEER);
        }
        if (!peer.acting() || isRaftCut(node.id, peer.id)) {
            failed.add(NodePort.RAFT);
        }
        node.deliver(node.life(), new NodeEvent.PortsChecked(peer.id, failed));
    }

    /** TCP needs both directions. */
    private boolean isRaftCut(NodeId one, NodeId other) {
        return world.logLinks.cut(one, other) || world.logLinks.cut(other, one);
    }
}
