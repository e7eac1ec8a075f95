package io.quorumlb.node.peer;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.wire.OutcomeCodec;
import io.quorumlb.proto.v1.ProposeResponse;
import java.util.Optional;

/** Converts the outcome of a forwarded proposal to and from its wire form. */
final class ProposeCodec {
    private ProposeCodec() {}

    static ProposeResponse toWire(ProposeOutcome outcome) {
        var response = ProposeResponse.newBuilder();
        return switch (outcome) {
            case ProposeOutcome.Committed(Outcome.Done done) ->
                response.setDone(OutcomeCodec.toWire(done)).build();
            case ProposeOutcome.Committed(Outcome.Rejected refused) ->
                response.setRefused(OutcomeCodec.toWire(refused)).build();
            // Every version knows this cause. The caller must have applied the feature level before this node did, or
            // it would not have proposed the command.
            case ProposeOutcome.TooNew(int needed, int committed) ->
                response.setRefused(OutcomeCodec.toWire(new Outcome.Rejected(
                                Outcome.Cause.LIMIT,
                                "feature_level",
                                "needs feature level %d, but the leader has only applied level %d: retry"
                                        .formatted(needed, committed))))
                        .build();
            case ProposeOutcome.NotLeader _ ->
                response.setNotLeader(ProposeResponse.NotLeader.getDefaultInstance())
                        .build();
            case ProposeOutcome.Unknown(String reason) ->
                response.setUnknown(ProposeResponse.Unknown.newBuilder().setReason(reason))
                        .build();
        };
    }

    /** Decodes the outcome. An unreadable response is an unknown outcome, because the entry may be committed. */
    static ProposeOutcome fromWire(ProposeResponse response) {
        try {
            return switch (response.getOutcomeCase()) {
                case DONE -> new ProposeOutcome.Committed(OutcomeCodec.fromWire(response.getDone()));
                case REFUSED -> new ProposeOutcome.Committed(OutcomeCodec.fromWire(response.getRefused()));
                case NOT_LEADER -> new ProposeOutcome.NotLeader(Optional.empty());
                case UNKNOWN -> new ProposeOutcome.Unknown(response.getUnknown().getReason());
                case OUTCOME_NOT_SET -> new ProposeOutcome.Unknown("the leader's response has no known outcome");
            };
        } catch (IllegalArgumentException e) {
            return new ProposeOutcome.Unknown("the leader's response is malformed: " + e.getMessage());
        }
    }
}
