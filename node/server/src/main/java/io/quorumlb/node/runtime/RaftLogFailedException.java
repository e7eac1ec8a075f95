package io.quorumlb.node.runtime;

import io.quorumlb.consensus.log.LogFault;
import java.io.IOException;
import java.io.Serial;

/** Signals that the node stopped or cannot start because of its Raft log. */
public final class RaftLogFailedException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final LogFault fault;

    public RaftLogFailedException(LogFault fault, String reason) {
        super(reason);
        this.fault = fault;
    }

    public LogFault fault() {
        return fault;
    }
}
