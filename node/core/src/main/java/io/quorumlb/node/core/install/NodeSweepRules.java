package io.quorumlb.node.core.install;

import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolTimeout;
import io.quorumlb.consensus.pool.Handovers;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.SweepRules;
import io.quorumlb.ovs.pipeline.TrackingScope;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.time.Duration;
import java.util.Optional;

/** The rules of the sweep in one state of a node. A node that may be behind the cluster declares nothing obsolete. */
public final class NodeSweepRules implements SweepRules {
    private final NodeState state;
    private final SwitchIntent intent;
    private final TrackingScope scope;
    private final boolean current;

    private NodeSweepRules(NodeState state, SwitchIntent intent, TrackingScope scope) {
        this.state = state;
        this.intent = intent;
        this.scope = scope;
        this.current = state.log().caughtUp()
                && !state.log().isLeaderless()
                && state.datapath().quarantine().defects().isEmpty();
    }

    /**
     * Returns the rules; empty while the node has no replicated connection table or does not know its switch.
     *
     * @param earlier the rules of an earlier state, whose analysis of an unchanged intent is reused
     */
    public static Optional<NodeSweepRules> of(NodeState state, Optional<NodeSweepRules> earlier) {
        return state.intent()
                .filter(intent -> intent.replication().isPresent())
                .map(intent -> new NodeSweepRules(
                        state,
                        intent,
                        earlier.filter(rules -> rules.intent.equals(intent))
                                .map(rules -> rules.scope)
                                .orElseGet(() -> new TrackingScope(intent))));
    }

    @Override
    public Replication replication() {
        return intent.replication().orElseThrow();
    }

    @Override
    public boolean tracking() {
        return !scope.isEmpty();
    }

    @Override
    public Relevance relevance(ConnectionEntry entry) {
        Relevance relevance = scope.relevance(entry);
        return relevance == Relevance.OBSOLETE && !(current && hasInstalled(entry)) ? Relevance.IGNORED : relevance;
    }

    @Override
    public boolean needsReset(ConnectionEntry entry) {
        return current && scope.needsReset(entry);
    }

    /** Returns true if the intent reflects the change that made the entry, or a later one. */
    private boolean hasInstalled(ConnectionEntry entry) {
        Handovers handovers = state.cluster().handovers();
        boolean running = handovers
                .pools()
                .find(entry.pool())
                .filter(handover -> handover.epoch() == entry.detail())
                .isPresent();
        boolean served = state.cluster()
                .generation(entry.pool())
                .map(PoolGeneration::number)
                .equals(Optional.ofNullable(state.datapath().serving().get(entry.pool()))
                        .map(ServedPool::generation));
        return served
                && !handovers.isFuture(entry.detail())
                && !(running && state.cluster().model().listeners().containsKey(entry.listener()));
    }

    @Override
    public Duration tcpIdleTimeout(int pool) {
        return state.cluster()
                .model()
                .pools()
                .find(pool)
                .map(Pool::tcpIdleTimeout)
                .orElse(PoolTimeout.TCP_IDLE_DEFAULT);
    }
}
