package io.quorumlb.lbctl.run;

import io.grpc.Status;
import io.quorumlb.client.FieldError;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The machine-readable details of a node's error.
 *
 * @param code the gRPC status code
 * @param reason as in google.rpc.ErrorInfo, for example {@code CHANGED}
 * @param metadata as in google.rpc.ErrorInfo
 * @param errors the rejected fields; at least one
 */
public record Rejection(Status.Code code, String reason, Map<String, String> metadata, List<FieldError> errors) {
    public Rejection {
        metadata = Map.copyOf(metadata);
        errors = List.copyOf(errors);
    }

    /** Returns the pool in which to make a change that was rejected because its own pool follows that one. */
    public Optional<String> followedPool() {
        return Optional.ofNullable(metadata.get("follows"));
    }

    /** Returns true if the request's expected revision differs from the current revision. */
    public boolean isConflict() {
        return reason.equals("CHANGED");
    }
}
