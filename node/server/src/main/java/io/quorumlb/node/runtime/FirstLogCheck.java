package io.quorumlb.node.runtime;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.peer.MembershipQuery;
import io.quorumlb.node.peer.PeerAccess;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Repeats {@link ClusterAdmission}'s query for a node that has bootstrapped an empty Raft log: asks the sender of a Raft
 * request whether it knows this node with another log. If so, the node stops and waits for its replacement. Thread-safe.
 */
final class FirstLogCheck implements Predicate<String> {
    private final NodeSettings settings;
    private final Query query;
    private final Consumer<String> onLost;
    private final Set<String> verified = ConcurrentHashMap.newKeySet();
    private boolean lost;

    /** Asks the named node for its membership; empty if it does not respond. */
    @FunctionalInterface
    interface Query {
        Optional<MembershipQuery.Result> of(String node) throws InterruptedException;
    }

    FirstLogCheck(NodeContext node, PeerAccess peers) {
        this(node.settings, sender -> query(node, peers, sender), node::stopAsRemoved);
    }

    /**
     * Creates the check.
     *
     * @param onLost called once, with the reason
     */
    FirstLogCheck(NodeSettings settings, Query query, Consumer<String> onLost) {
        this.settings = settings;
        this.query = query;
        this.onLost = onLost;
    }

    private static Optional<MembershipQuery.Result> query(NodeContext node, PeerAccess peers, String sender)
            throws InterruptedException {
        SortedMap<NodeId, InetSocketAddress> configured = node.configuration.peerAddresses(node.settings.membership());
        SortedMap<NodeId, InetSocketAddress> only = new TreeMap<>(configured);
        only.keySet().removeIf(id -> !id.value().equals(sender));
        // A sender that node.yaml does not list was added later, so the listed nodes must know a membership.
        return only.isEmpty()
                ? MembershipQuery.query(node.settings, configured, peers::channelCredentials)
                : MembershipQuery.queryAny(node.settings, only, peers::channelCredentials);
    }

    /** Returns true if the named node has responded and knows no other Raft log of this node. Blocks for up to 2 s. */
    @Override
    public boolean test(String sender) {
        if (!verified.contains(sender)) {
            try {
                query.of(sender).ifPresent(known -> record(sender, known));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
        return verified.contains(sender);
    }

    private synchronized void record(String sender, MembershipQuery.Result known) {
        if (lost) {
            return;
        }
        if (known.nodes().isEmpty()) {
            verified.add(sender);
        } else if (known.identity().equals(settings.identity())) {
            lost = RemovalDetector.removalReason(known.nodes(), settings.self(), settings.disk())
                    .isPresent();
            if (lost) {
                verified.clear();
                onLost.accept(
                        "node %s knows this node with another Raft log, or has removed it: it must not vote with an empty log"
                                .formatted(sender));
            } else {
                verified.add(sender);
            }
        }
    }
}
