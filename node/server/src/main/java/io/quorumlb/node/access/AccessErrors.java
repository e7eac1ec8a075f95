package io.quorumlb.node.access;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Role;

/** Builds the errors for calls that fail authentication, authorisation or a quota. */
final class AccessErrors {
    private static final String DOMAIN = "quorumlb";

    private AccessErrors() {}

    /** Returns the error for an unauthenticated caller. */
    static StatusRuntimeException unauthenticated(String reason) {
        return StatusProto.toStatusRuntimeException(Status.newBuilder()
                .setCode(Code.UNAUTHENTICATED_VALUE)
                .setMessage(reason
                        + "; authenticate with a certificate from this node's client CA (lbctl: --tls-cert, --tls-key) "
                        + "or with a token (lbctl: --token-file; HTTP and gRPC: authorization: Bearer TOKEN)")
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason("UNAUTHENTICATED")
                        .setDomain(DOMAIN)
                        .build()))
                .build());
    }

    /** Returns the error for a caller whose role is insufficient. */
    static StatusRuntimeException denied(Caller caller, String method, Role required) {
        return StatusProto.toStatusRuntimeException(Status.newBuilder()
                .setCode(Code.PERMISSION_DENIED_VALUE)
                .setMessage("'%s' has role %s, but %s requires role %s: use a certificate or token with that role"
                        .formatted(caller.name(), caller.role().displayName(), method, required.displayName()))
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason("ROLE")
                        .setDomain(DOMAIN)
                        .putMetadata("caller", caller.name())
                        .putMetadata("role", caller.role().displayName())
                        .putMetadata("required", required.displayName())
                        .build()))
                .build());
    }

    /** Returns the error for a caller that has reached its limit of concurrent calls. */
    static StatusRuntimeException tooManyCalls(Caller caller) {
        return exhausted(
                "TOO_MANY_CALLS",
                "too many concurrent calls from '%s', or from all callers with role %s: wait for some to finish, or use another node"
                        .formatted(caller.name(), caller.role().displayName()));
    }

    /** Returns the error for a caller whose requests in progress are too large in total. */
    static StatusRuntimeException requestBytesExceeded(Caller caller) {
        return exhausted(
                "TOO_LONG_REQUESTS",
                "the requests in progress from '%s', or from all callers with role %s, exceed this node's size limit: wait for some to finish, or use another node"
                        .formatted(caller.name(), caller.role().displayName()));
    }

    /** Returns the error for a caller that does not read its responses. */
    static StatusRuntimeException responseBytesExceeded(Caller caller) {
        return exhausted(
                "ANSWERS_NOT_TAKEN",
                "too many unread responses for '%s': read them, then retry".formatted(caller.name()));
    }

    private static StatusRuntimeException exhausted(String reason, String message) {
        return StatusProto.toStatusRuntimeException(Status.newBuilder()
                .setCode(Code.RESOURCE_EXHAUSTED_VALUE)
                .setMessage(message)
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason(reason)
                        .setDomain(DOMAIN)
                        .build()))
                .build());
    }
}
