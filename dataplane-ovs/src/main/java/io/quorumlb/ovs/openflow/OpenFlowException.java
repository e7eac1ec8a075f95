package io.quorumlb.ovs.openflow;

import java.io.Serial;
import java.util.Objects;

/** An OpenFlow call failed. The message names the request and the cause. */
public final class OpenFlowException extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    /** The kind of failure. */
    public enum Kind {
        /** The connection could not be opened, or was closed. */
        UNREACHABLE,
        /** The peer sent a malformed or unexpected message. */
        PROTOCOL,
        /** The response did not arrive before the deadline. */
        TIMEOUT,
        /** The switch rejected the request; nothing changed. */
        REFUSED
    }

    private final Kind kind;
    private final boolean maybeApplied;

    OpenFlowException(Kind kind, String message) {
        super(message);
        this.kind = kind;
        this.maybeApplied = false;
    }

    OpenFlowException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
        this.maybeApplied = false;
    }

    private OpenFlowException(OpenFlowException failure) {
        super(failure.getMessage() + "; the commit was sent, so the change may be in effect", failure);
        this.kind = failure.kind;
        this.maybeApplied = true;
    }

    /** Marks the failure as having occurred after the commit was sent. A rejection is returned unchanged. */
    public OpenFlowException afterCommit() {
        return kind == Kind.REFUSED ? this : new OpenFlowException(this);
    }

    /** Returns the kind of failure. */
    public Kind kind() {
        return kind;
    }

    /** Returns whether the change may be in effect although the call failed. */
    public boolean maybeApplied() {
        return maybeApplied;
    }

    /** Returns the reason, never null. */
    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
