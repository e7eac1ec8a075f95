package io.quorumlb.storm.check;

import java.util.Locale;

/** The result of checking a history, from best to worst. */
public enum Verdict {
    /** The history is complete, and satisfies every rule. */
    VALID(0),
    /** No violation is certain, but the history is incomplete or the host was overloaded. */
    INCONCLUSIVE(2),
    /** The history violates a rule. */
    INVALID(1);

    private final int exitCode;

    Verdict(int exitCode) {
        this.exitCode = exitCode;
    }

    public int exitCode() {
        return exitCode;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
