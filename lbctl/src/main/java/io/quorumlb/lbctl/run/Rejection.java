package io.quorumlb.lbctl.run;

import io.grpc.Status;
import io.quorumlb.client.FieldError;
import java.util.List;

/**
 * The machine-readable details of a node's error.
 *
 * @param code the gRPC status code
 * @param reason as in google.rpc.ErrorInfo, for example {@code CHANGED}
 * @param errors the rejected fields; at least one
 */
public record Rejection(Status.Code code, String reason, List<FieldError> errors) {
    public Rejection {
        errors = List.copyOf(errors);
    }

    /** Returns true if the request's expected revision differs from the current revision. */
    public boolean isConflict() {
        return reason.equals("CHANGED");
    }
}
