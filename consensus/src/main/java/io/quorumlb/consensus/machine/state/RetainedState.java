package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import java.util.SortedMap;
import java.util.TreeMap;

/** Selects the discovery problems and gateway failovers that remain valid after a configuration change. */
public final class RetainedState {
    private RetainedState() {}

    /** Returns the problems of the pools whose DNS source is the same in the next configuration. */
    static IdMap<String> discoveryProblems(ClusterState state, Model next) {
        IdMap<String> problems = state.discoveryProblems();
        for (int id : state.discoveryProblems().keySet()) {
            if (!next.pools()
                    .find(id)
                    .flatMap(Pool::dns)
                    .equals(state.model().pools().find(id).flatMap(Pool::dns))) {
                problems = problems.without(id);
            }
        }
        return problems;
    }

    /** Returns the moves whose segment still exists and still includes both nodes. */
    public static SortedMap<GatewayId, NodeId> validMoves(
            SortedMap<GatewayId, NodeId> moved, SortedMap<Integer, Segment> segments) {
        SortedMap<GatewayId, NodeId> valid = new TreeMap<>(moved);
        valid.entrySet().removeIf(move -> {
            Segment segment = segments.get(move.getKey().segmentId());
            return segment == null
                    || !segment.preferredOwners().contains(move.getKey().home())
                    || !segment.preferredOwners().contains(move.getValue());
        });
        return valid;
    }
}
