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
final class AccessInterceptor implements ServerInterceptor {
    /** The longest audited address, in characters. */
    static final int ADDRESS_MAX = 64;

    /** The address of a caller on the unix socket. */
    private static final String LOCAL = "unix socket";

    private final NodeId self;
    private final CallerAuthenticator authenticator;
    private final RejectedCalls rejected;
    private final CallLimits limits;
    private final OpenCalls calls;

    AccessInterceptor(
            NodeId self,
            CallerAuthenticator authenticator,
            RejectedCalls rejected,
            CallLimits limits,
            OpenCalls calls) {
        this.self = self;
        this.authenticator = authenticator;
        this.rejected = rejected;
        this.limits = limits;
        this.calls = calls;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String address = address(call.getAttributes());
        var session = Optional.ofNullable(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        Optional<LocalUser> user = LocalUser.of(call.getAttributes());
        Supplier<CallerAuthenticator.Result> authenticate = () -> user.map(AccessInterceptor::administrator)
                .orElseGet(() -> authenticator.authenticate(headers, session, address));
        String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
        return switch (authenticate.get()) {
            case CallerAuthenticator.Result.Authenticated(var caller) ->
                limits.begin(method, caller, call.getAttributes())
                        .map(resources -> start(
                                new AuthenticatedCall<>(call, caller, authenticate, self, rejected, resources, calls),
                                resources,
                                headers,
                                next))
                        .orElseGet(() -> reject(call, AccessErrors.tooManyCalls(caller)));
            case CallerAuthenticator.Result.Unauthenticated(String reason) -> {
                StatusRuntimeException denied = AccessErrors.unauthenticated(reason);
                audit(address, method, denied, reason);
                yield reject(call, denied);
            }
        };
    }

    /** Any user who can open the unix socket is an administrator. */
    private static CallerAuthenticator.Result administrator(LocalUser user) {
        String number = "uid " + user.uid();
        try {
            return new CallerAuthenticator.Result.Authenticated(
                    new Caller("%s (%s)".formatted(user.name(), number), Role.ADMIN, LOCAL));
        } catch (IllegalArgumentException _) {
            // The user name is not valid in a log entry, so the uid alone identifies the caller.
            return new CallerAuthenticator.Result.Authenticated(new Caller(number, Role.ADMIN, LOCAL));
        }
    }

    /** Authenticates a plain HTTP request. Returns the reason for a rejection; empty if the caller is authenticated. */
    Optional<String> authenticatePage(String page, Metadata headers, Optional<SSLSession> session, SocketAddress from) {
        String address = address(from);
        return switch (authenticator.authenticate(headers, session, address)) {
            case CallerAuthenticator.Result.Authenticated _ -> Optional.empty();
            case CallerAuthenticator.Result.Unauthenticated(String reason) -> {
                StatusRuntimeException denied = AccessErrors.unauthenticated(reason);
                audit(address, page, denied, reason);
                yield Optional.ofNullable(denied.getStatus().getDescription());
            }
        };
    }

    private void audit(String address, String method, StatusRuntimeException denied, String reason) {
        rejected.add(AuditRecord.newBuilder()
                .setAddress(address)
                .setMethod(PlainText.of(method, ADDRESS_MAX))
                .setNode(self.value())
                .setStatus(denied.getStatus().getCode().name())
                .setMessage(reason)
                .build());
    }

    private static <Q, R> ServerCall.Listener<Q> start(
            AuthenticatedCall<Q, R> call, CallResources resources, Metadata headers, ServerCallHandler<Q, R> next) {
        try {
            return call.guard(next.startCall(call, headers));
        } catch (RuntimeException e) {
            resources.end();
            throw e;
        }
    }

    private static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, StatusRuntimeException error) {
        call.close(error.getStatus(), Optional.ofNullable(error.getTrailers()).orElseGet(Metadata::new));
        return new ServerCall.Listener<>() {};
    }

    private static String address(Attributes attributes) {
        return Optional.ofNullable(attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                .map(AccessInterceptor::address)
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
