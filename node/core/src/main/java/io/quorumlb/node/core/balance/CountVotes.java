package io.quorumlb.node.core.balance;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.balance.state.PoolCounts;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The nodes' counts of one pool. Every node counts the whole cluster's connections, so each count is a vote, and a figure
 * is believed as far as a <em>quorum</em> supports it: at least half of the voters that carry traffic. In a tie the higher
 * count wins, because lost copies and reports make a node count too few, and a limit must hold despite them.
 */
public final class CountVotes {
    private static final Duration FRESH_FOR = Duration.ofSeconds(2);

    private final List<PoolCounts> votes;
    private final int quorum;

    private CountVotes(List<PoolCounts> votes, int quorum) {
        this.votes = votes;
        this.quorum = quorum;
    }

    /** Returns the fresh votes; empty unless a quorum has one. */
    public static Optional<CountVotes> of(NodeState state, int poolId, MonotonicTime now) {
        List<PoolCounts> votes = new ArrayList<>();
        SortedSet<NodeId> counting = countingVoters(state);
        for (NodeId voter : counting) {
            vote(state, voter, poolId, now).ifPresent(votes::add);
        }
        int quorum = Math.max(1, Math.ceilDiv(counting.size(), 2));
        return votes.size() < quorum ? Optional.empty() : Optional.of(new CountVotes(votes, quorum));
    }

    /**
     * Leaves out witnesses and the nodes that the cluster has taken out of traffic or failed over, so that limits hold on
     * the last of two hosts. That is committed state, so no single node can shrink the quorum.
     */
    private static SortedSet<NodeId> countingVoters(NodeState state) {
        SortedSet<NodeId> counting = new TreeSet<>(state.settings().voters());
        counting.removeIf(node -> !state.cluster().nodes().isForwarding(node));
        state.cluster().movedGateways().keySet().forEach(gateway -> counting.remove(gateway.home()));
        return counting;
    }

    private static Optional<PoolCounts> vote(NodeState state, NodeId voter, int poolId, MonotonicTime now) {
        if (voter.equals(state.settings().self())) {
            return state.balance().own().find(poolId);
        }
        PeerRecord record = state.gossip().peers().get(voter);
        return record == null
                ? Optional.empty()
                : record.age(now).filter(age -> age.compareTo(FRESH_FOR) <= 0).flatMap(_ -> record.counts(poolId));
    }

    /** Returns the highest count that a quorum reaches. */
    public int atLeast(int member) {
        return sorted(member)[votes.size() - quorum];
    }

    /** Returns the lowest count that a quorum does not exceed, and no less than {@link #atLeast}. */
    int atMost(int member) {
        return sorted(member)[Math.max(quorum - 1, votes.size() - quorum)];
    }

    /** Returns true if no voter counts any connection. */
    boolean areZero() {
        return votes.stream().allMatch(vote -> vote.byMember().isEmpty());
    }

    private int[] sorted(int member) {
        return votes.stream().mapToInt(vote -> vote.of(member)).sorted().toArray();
    }
}
