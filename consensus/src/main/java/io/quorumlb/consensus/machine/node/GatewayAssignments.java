package io.quorumlb.consensus.machine.node;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ApplyResults;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.ConcurrentWrites;
import io.quorumlb.consensus.machine.state.RetainedState;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import java.util.Optional;

/** Applies gateway failovers. The state records only gateways that are not with their preferred owner. */
public final class GatewayAssignments {
    private GatewayAssignments() {}

    public static ApplyResult assign(ClusterState state, Command.AssignGateways proposed) {
        // A segment that was deleted or changed after the plan must not hold up the failover of the others.
        Command.AssignGateways assign = ConcurrentWrites.tolerated(state)
                ? new Command.AssignGateways(
                        RetainedState.validMoves(
                                proposed.before(), state.model().segments()),
                        RetainedState.validMoves(proposed.moved(), state.model().segments()),
                        proposed.reason())
                : proposed;
        if (!assign.before().equals(state.movedGateways())) {
            return ApplyResults.rejected(
                    state,
                    Cause.STALE,
                    "gateways.before",
                    "the failed-over gateways are %s, but the plan was based on %s"
                            .formatted(state.movedGateways(), assign.before()));
        }
        for (var move : assign.moved().entrySet()) {
            Optional<String> error = validateMove(state, move.getKey(), move.getValue());
            if (error.isPresent()) {
                return ApplyResults.rejected(state, Cause.INVALID, "gateways.moved", error.get());
            }
        }
        return new ApplyResult(state.withMovedGateways(assign.moved()), new Outcome.Done(0, state.revision()));
    }

    private static Optional<String> validateMove(ClusterState state, GatewayId gateway, NodeId owner) {
        Segment segment = state.model().segments().get(gateway.segmentId());
        if (segment == null) {
            return Optional.of("segment id %d does not exist".formatted(gateway.segmentId()));
        }
        if (owner.equals(gateway.home())) {
            return Optional.of("node %s is already the preferred owner of this gateway in segment %s"
                    .formatted(owner, segment.name()));
        }
        for (NodeId node : new NodeId[] {gateway.home(), owner}) {
            if (!segment.preferredOwners().contains(node)) {
                return Optional.of("node %s has no gateway in segment %s: it is not attached to that segment"
                        .formatted(node, segment.name()));
            }
        }
        return Optional.empty();
    }
}
