package io.quorumlb.simulation;

import java.io.Serial;

/** Thrown when an invariant does not hold. */
final class InvariantViolation extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final Invariant invariant;

    InvariantViolation(Invariant invariant, String message) {
        super(invariant + ": " + message);
        this.invariant = invariant;
    }

    Invariant invariant() {
        return invariant;
    }
}
