package io.quorumlb.node.peer;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.proto.v1.GetMembershipResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One node's vote on the identity of a restored cluster.
 *
 * <p>Once a majority is waiting with the same backup, the waiting node with the lowest ID votes for a random identity
 * and the others copy that vote. An identity is chosen when a majority has voted for it or runs with it. Votes are kept
 * in memory and are never copied from a running node, so a node left over from an earlier restore cannot pass its
 * identity on.
 */
final class RestoreBallot {
    private final NodeId self;
    private final String backup;
    private final String proposal;
    private final int majority;
    private volatile String vote = "";

    /**
     * Creates a ballot without a vote.
     *
     * @param backup identifies the backup; every identity of a cluster restored from it starts with this
     * @param nonce random text that makes this node's proposal unique
     * @param nodes number of configured nodes
     */
    RestoreBallot(NodeId self, String backup, String nonce, int nodes) {
        this.self = self;
        this.backup = backup;
        this.proposal = backup + "-" + nonce;
        this.majority = nodes / 2 + 1;
    }

    /** Returns the response for other nodes; safe to call from any thread. */
    GetMembershipResponse response() {
        return GetMembershipResponse.newBuilder()
                .setPendingRestore(backup)
                .setIdentity(vote)
                .build();
    }

    /**
     * Votes if possible, given the other nodes' responses, and returns the chosen identity; empty while there is none.
     */
    Optional<String> count(SortedMap<NodeId, GetMembershipResponse> responses) {
        List<Map.Entry<NodeId, GetMembershipResponse>> waiting = responses.entrySet().stream()
                .filter(peer -> peer.getValue().getPendingRestore().equals(backup))
                .toList();
        if (vote.isEmpty()) {
            boolean proposes = waiting.size() + 1 >= majority
                    && waiting.stream().allMatch(peer -> self.compareTo(peer.getKey()) < 0);
            vote = waiting.stream()
                    .map(peer -> peer.getValue().getIdentity())
                    .filter(identity -> !identity.isEmpty())
                    .findFirst()
                    .orElse(proposes ? proposal : "");
        }
        Stream<String> others = responses.values().stream()
                .filter(response -> !knowsEarlierLog(response))
                .map(GetMembershipResponse::getIdentity);
        return Stream.concat(Stream.of(vote), others)
                .filter(identity -> identity.startsWith(backup))
                .collect(Collectors.groupingBy(identity -> identity, Collectors.counting()))
                .entrySet()
                .stream()
                .filter(votes -> votes.getValue() >= majority)
                .map(Map.Entry::getKey)
                .findAny();
    }

    /**
     * Returns true if this node already had a Raft log in the responder's cluster, which therefore predates this
     * restore.
     */
    private boolean knowsEarlierLog(GetMembershipResponse response) {
        return response.getNodesList().stream()
                .anyMatch(node ->
                        node.getId().equals(self.value()) && !node.getDisk().isEmpty());
    }
}
