package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;

/** Aborts a diff because the manifest changes an immutable field. It never leaves this package. */
final class ImmutableFieldException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String field;

    ImmutableFieldException(String field, String message) {
        super(message, null, false, false);
        this.field = field;
    }

    Outcome.Rejected rejection() {
        return new Outcome.Rejected(Cause.INVALID, field, String.valueOf(getMessage()));
    }
}
