package io.quorumlb.node.access;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.net.PlainText;
import io.quorumlb.node.connection.LocalUser;
import io.quorumlb.proto.v1.AuditRecord;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;

/** Authenticates and authorises API calls, for gRPC and for JSON over HTTP alike. */
final class AccessGuard implements ServerInterceptor {
    /** The longest audited address, in characters. */
    static final int ADDRESS_MAX = 64;

    /** The address of a caller on the unix socket. */
    private static final String LOCAL = "unix socket";

    private final NodeId self;
    private final Recognition recognition;
    private final RefusedCalls refused;
    private final CallLimits limits;
    private final OpenCalls calls;

    AccessGuard(NodeId self, Recognition recognition, RefusedCalls refused, CallLimits limits, OpenCalls calls) {
        this.self = self;
        this.recognition = recognition;
        this.refused = refused;
        this.limits = limits;
        this.calls = calls;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String address = address(call.getAttributes());
        var session = Optional.ofNullable(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        Optional<LocalUser> user = LocalUser.of(call.getAttributes());
        Supplier<Recognition.Found> recognizer =
                () -> user.map(AccessGuard::administrator).orElseGet(() -> recognition.who(headers, session, address));
        String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
        return switch (recognizer.get()) {
            case Recognition.Found.Known(var caller) ->
                limits.begin(method, caller, call.getAttributes())
                        .map(held -> start(
                                new GuardedCall<>(call, caller, recognizer, self, refused, held, calls),
                                held,
                                headers,
                                next))
                        .orElseGet(() -> refuse(call, Denial.busy(caller)));
            case Recognition.Found.Unknown(String reason) -> {
                StatusRuntimeException denied = Denial.unauthenticated(reason);
                note(address, method, denied, reason);
                yield refuse(call, denied);
            }
        };
    }

    /** Any user who can open the unix socket is an administrator. */
    private static Recognition.Found administrator(LocalUser user) {
        String number = "uid " + user.uid();
        try {
            return new Recognition.Found.Known(new Caller("%s (%s)".formatted(user.name(), number), Role.ADMIN, LOCAL));
        } catch (IllegalArgumentException _) {
            // The user name is not valid in a log entry, so the uid alone identifies the caller.
            return new Recognition.Found.Known(new Caller(number, Role.ADMIN, LOCAL));
        }
    }

    /** Authenticates a plain HTTP request. Returns the reason for a rejection; empty if the caller is authenticated. */
    Optional<String> refusal(String page, Metadata headers, Optional<SSLSession> session, SocketAddress from) {
        String address = address(from);
        return switch (recognition.who(headers, session, address)) {
            case Recognition.Found.Known _ -> Optional.empty();
            case Recognition.Found.Unknown(String reason) -> {
                StatusRuntimeException denied = Denial.unauthenticated(reason);
                note(address, page, denied, reason);
                yield Optional.ofNullable(denied.getStatus().getDescription());
            }
        };
    }

    private void note(String address, String method, StatusRuntimeException denied, String reason) {
        refused.note(AuditRecord.newBuilder()
                .setAddress(address)
                .setMethod(PlainText.of(method, ADDRESS_MAX))
                .setNode(self.value())
                .setStatus(denied.getStatus().getCode().name())
                .setMessage(reason)
                .build());
    }

    private static <Q, R> ServerCall.Listener<Q> start(
            GuardedCall<Q, R> call, HeldByCall held, Metadata headers, ServerCallHandler<Q, R> next) {
        try {
            return call.guard(next.startCall(call, headers));
        } catch (RuntimeException e) {
            held.end();
            throw e;
        }
    }

    private static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, StatusRuntimeException refusal) {
        call.close(
                refusal.getStatus(), Optional.ofNullable(refusal.getTrailers()).orElseGet(Metadata::new));
        return new ServerCall.Listener<>() {};
    }

    private static String address(Attributes attributes) {
        return Optional.ofNullable(attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                .map(AccessGuard::address)
                .orElse("");
    }

    private static String address(SocketAddress from) {
        if (!(from instanceof InetSocketAddress peer)) {
            return LOCAL;
        }
        return (peer.getAddress() == null
                        ? peer.getHostString()
                        : peer.getAddress().getHostAddress())
                + ":" + peer.getPort();
    }
}
