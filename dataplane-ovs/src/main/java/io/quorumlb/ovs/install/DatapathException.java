package io.quorumlb.ovs.install;

import java.io.Serial;
import java.util.Objects;

/** The switch could not be read or changed. The message gives the reason, for an operator. */
public class DatapathException extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    /** The known state of the switch after the failure. */
    public enum Outcome {
        /** There was no connection, or the request was not sent in full. Nothing changed. */
        UNREACHABLE,
        /** The switch rejected the request. Nothing changed. */
        REFUSED,
        /**
         * The change was committed, but the switch did not confirm revalidation. Packets may briefly follow stale
         * datapath flows.
         */
        UNCONFIRMED,
        /** The response was missing or malformed, so the change may be in effect. Read the flows back to find out. */
        UNKNOWN
    }

    private final Outcome outcome;

    /**
     * Creates the exception.
     *
     * @param outcome the known state of the switch
     * @param message reason, with names and values, without a full stop
     */
    public DatapathException(Outcome outcome, String message) {
        super(message);
        this.outcome = outcome;
    }

    /**
     * Creates the exception with a cause.
     *
     * @param outcome the known state of the switch
     * @param message reason, with names and values, without a full stop
     * @param cause the underlying failure
     */
    public DatapathException(Outcome outcome, String message, Throwable cause) {
        super(message, cause);
        this.outcome = outcome;
    }

    /** Returns the known state of the switch. */
    public Outcome outcome() {
        return outcome;
    }

    /** Returns the reason, never null. */
    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
