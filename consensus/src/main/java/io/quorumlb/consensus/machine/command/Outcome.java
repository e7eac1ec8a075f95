package io.quorumlb.consensus.machine.command;

import java.util.Optional;

/** The outcome of applying a command. */
public sealed interface Outcome {
    /**
     * The command succeeded.
     *
     * @param id the ID of the object that was created or changed
     * @param revision the configuration revision afterwards; a generation changes it only if it ends a monitor's trial
     *     or completes an upgrade
     */
    record Done(int id, long revision) implements Outcome {}

    /**
     * The command was rejected and changed nothing.
     *
     * @param cause the kind of rejection
     * @param field the path of the offending field, for example {@code member.address}
     * @param message a readable explanation with the value and the limit
     * @param detail the facts that programs act on
     */
    record Rejected(Cause cause, String field, String message, Optional<RejectionDetail> detail) implements Outcome {
        /** Creates a rejection without a detail. */
        public Rejected(Cause cause, String field, String message) {
            this(cause, field, message, Optional.empty());
        }

        /** Returns this rejection with a detail. */
        public Rejected withDetail(RejectionDetail other) {
            return new Rejected(cause, field, message, Optional.of(other));
        }
    }

    /** The kinds of rejection. */
    enum Cause {
        /** The command is invalid. */
        INVALID,
        /** The command names an object that does not exist. */
        NOT_FOUND,
        /** The command would duplicate a name or an address. */
        ALREADY_EXISTS,
        /** The command would remove an object that is still in use. */
        IN_USE,
        /** The command would exceed a limit that protects traffic. */
        LIMIT,
        /** The command was derived from a state that has since changed. */
        STALE,
        /** The client's revision precondition failed. */
        CHANGED,
        /** The request cache is full. */
        TOO_MANY,
        /** The command reaches beyond the selector of a tenant. */
        FORBIDDEN
    }
}
