package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.proto.v1.Done;
import io.quorumlb.proto.v1.EntryOutcome;
import io.quorumlb.proto.v1.Refused;

/** Converts the outcomes of log entries. Decoding throws IllegalArgumentException. */
public final class OutcomeCodec {
    private OutcomeCodec() {}

    /** Returns the outcome as a message. */
    public static EntryOutcome toWire(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done done ->
                EntryOutcome.newBuilder().setDone(toWire(done)).build();
            case Outcome.Rejected rejection ->
                EntryOutcome.newBuilder().setRefused(toWire(rejection)).build();
        };
    }

    /** Returns the outcome of a message. */
    public static Outcome fromWire(EntryOutcome message) {
        return switch (message.getOutcomeCase()) {
            case DONE -> fromWire(message.getDone());
            case REFUSED -> fromWire(message.getRefused());
            case OUTCOME_NOT_SET -> throw WireField.missing("entry_outcome.outcome");
        };
    }

    /** Returns the success as a message. */
    public static Done toWire(Outcome.Done done) {
        return Done.newBuilder().setId(done.id()).setRevision(done.revision()).build();
    }

    /** Returns the success of a message. */
    public static Outcome.Done fromWire(Done message) {
        return new Outcome.Done(
                WireField.number("done.id", message.getId()), WireField.number("done.revision", message.getRevision()));
    }

    /** Returns the rejection as a message. */
    public static Refused toWire(Outcome.Rejected rejection) {
        return Refused.newBuilder()
                .setCause(WireEnums.REJECTION_CAUSE.toWire(rejection.cause()))
                .setField(rejection.field())
                .setMessage(rejection.message())
                .putAllDetails(RejectionDetailCodec.toWire(rejection))
                .build();
    }

    /** Returns the rejection of a message. */
    public static Outcome.Rejected fromWire(Refused message) {
        Outcome.Cause cause = WireEnums.REJECTION_CAUSE.fromWire("refused.cause", message.getCause());
        return new Outcome.Rejected(
                cause,
                message.getField(),
                message.getMessage(),
                RejectionDetailCodec.fromWire(cause, message.getDetailsMap()));
    }
}
