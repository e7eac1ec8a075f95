package io.quorumlb.node.access;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Role;

/** What callers are told who may not call. */
final class Denial {
    private static final String DOMAIN = "quorumlb";

    private Denial() {}

    /** Returns the error for a caller that has not said who it is. */
    static StatusRuntimeException unauthenticated(String reason) {
        return StatusProto.toStatusRuntimeException(Status.newBuilder()
                .setCode(Code.UNAUTHENTICATED_VALUE)
                .setMessage(reason
                        + "; say who you are by a certificate of this node's client CA (lbctl: --tls-cert, --tls-key) "
                        + "or by a token (lbctl: --token-file; over HTTP and gRPC: authorization: Bearer TOKEN)")
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason("UNAUTHENTICATED")
                        .setDomain(DOMAIN)
                        .build()))
                .build());
    }

    /** Returns the error for a caller whose role is less than the call takes. */
    static StatusRuntimeException denied(Caller caller, String method, Role needed) {
        return StatusProto.toStatusRuntimeException(Status.newBuilder()
                .setCode(Code.PERMISSION_DENIED_VALUE)
                .setMessage("'%s' has the role %s, %s takes the role %s: use a certificate or token of that role"
                        .formatted(caller.name(), caller.role().word(), method, needed.word()))
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason("ROLE")
                        .setDomain(DOMAIN)
                        .putMetadata("caller", caller.name())
                        .putMetadata("role", caller.role().word())
                        .putMetadata("required", needed.word())
                        .build()))
                .build());
    }

    /** Returns the error for a caller that has as many calls under way as it may. */
    static StatusRuntimeException busy(Caller caller) {
        return exhausted(
                "TOO_MANY_CALLS",
                "'%s' has as many calls under way as this node serves at once for one caller, or for all with the role %s: wait until some have ended, or ask another node"
                        .formatted(caller.name(), caller.role().word()));
    }

    /** Returns the error for a caller whose requests are long, and many. */
    static StatusRuntimeException requestsWait(Caller caller) {
        return exhausted(
                "TOO_LONG_REQUESTS",
                "the requests of '%s' that this node is working on are together as long as it takes from one caller, or from all with the role %s: wait until some have ended, or ask another node"
                        .formatted(caller.name(), caller.role().word()));
    }

    /** Returns the error for a caller that lets answers wait. */
    static StatusRuntimeException answersWait(Caller caller) {
        return exhausted(
                "ANSWERS_NOT_TAKEN",
                "too much that this node has answered to '%s' has not been taken: take it, then ask again"
                        .formatted(caller.name()));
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
