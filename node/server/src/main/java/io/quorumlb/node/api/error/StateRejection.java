package io.quorumlb.node.api.error;

import io.grpc.StatusRuntimeException;
import java.io.Serial;

/**
 * A rejection that a newer state may lift. It tells the two kinds of INVALID_ARGUMENT apart: a request that does not fit
 * this node's state, and a malformed one.
 */
public final class StateRejection extends StatusRuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    public StateRejection(StatusRuntimeException rejection) {
        super(rejection.getStatus(), rejection.getTrailers());
    }
}
