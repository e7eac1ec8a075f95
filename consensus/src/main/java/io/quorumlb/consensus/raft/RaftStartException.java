package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.LogFault;

/** A failure to open the Raft log. The message names the directory or port and the next step. */
public final class RaftStartException extends Exception {
    private static final long serialVersionUID = 1L;

    private final LogFault fault;

    RaftStartException(LogFault fault, String message, Throwable cause) {
        super(message, cause);
        this.fault = fault;
    }

    /** Returns the category of the failure. */
    public LogFault fault() {
        return fault;
    }
}
