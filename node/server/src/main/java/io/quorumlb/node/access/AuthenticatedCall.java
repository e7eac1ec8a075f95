package io.quorumlb.node.access;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.net.PlainText;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** A call by an authenticated caller. Checks the caller's role, and audits rejections and failed writes. */
final class AuthenticatedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    /** The trailer of an error that is caused by load, and not by the request (gRFC A6). */
    private static final String RETRY_HINT = "grpc-retry-pushback-ms";

    private static final int MESSAGE_MAX = 300;
    private static final int REQUEST_ID_MAX = 64;
    private static final Set<Status.Code> NOT_ALLOWED =
            EnumSet.of(Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED);

    private final MethodDescriptor method;
    private final Caller caller;
    private final NodeId self;
    private final RejectedCalls rejected;
    private final CallResources resources;
    private final Supplier<CallerAuthenticator.Result> authenticate;
    private final OpenCalls calls;

    /** Cancelled when this class ends the call, which stops the handler's work. */
    private final Context.CancellableContext work = Context.current().withCancellation();

    private volatile Optional<ReceivedRequest> received = Optional.empty();

    /** Set once the call is closed. Later output of the handler is dropped. */
    private volatile boolean closed;

    /**
     * The details of the received request.
     *
     * @param author the caller, method and object
     * @param required the required role
     * @param write the write options; empty for a read
     */
    private record ReceivedRequest(AuditInfo author, Role required, Optional<WriteOptions> write) {}

    /**
     * Wraps a call.
     *
     * @param caller the authenticated caller
     * @param authenticate authenticates the caller again
     * @param self this node
     * @param rejected the audit of rejected calls
     * @param resources the resources that the call holds
     * @param calls tracks the call while it is open
     */
    AuthenticatedCall(
            ServerCall<Q, R> call,
            Caller caller,
            Supplier<CallerAuthenticator.Result> authenticate,
            NodeId self,
            RejectedCalls rejected,
            CallResources resources,
            OpenCalls calls) {
        super(call);
        this.authenticate = authenticate;
        this.resources = resources;
        this.calls = calls;
        this.method = RequiredRole.method(call.getMethodDescriptor());
        this.caller = caller;
        this.self = self;
        this.rejected = rejected;
    }

    /** Returns a listener that authorises the request before passing it to the handler. */
    Listener<Q> guard(Listener<Q> handler) {
        calls.add(this);
        return new AuthorizingListener(handler);
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!closed) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(R message) {
        if (closed) {
            return;
        }
        if (resources.reserveResponse(((Message) message).getSerializedSize(), isReady())) {
            super.sendMessage(message);
        } else {
            reject(AccessErrors.responseBytesExceeded(caller));
        }
    }

    private void reject(StatusRuntimeException error) {
        close(error.getStatus(), Optional.ofNullable(error.getTrailers()).orElseGet(Metadata::new));
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (closed) {
            return;
        }
        closed = true;
        if (!status.isOk()) {
            received.filter(details -> details.write().isPresent() || NOT_ALLOWED.contains(status.getCode()))
                    .map(details -> record(details, status))
                    // A caller's shed writes share one record and its log lines, whatever their objects.
                    .map(record -> trailers.keys().contains(RETRY_HINT)
                            ? record.toBuilder().clearObject().build()
                            : record)
                    .ifPresent(rejected::add);
        }
        super.close(status, trailers);
        resources.responseComplete();
    }

    /**
     * Ends a read whose caller is no longer authorised. A write continues, because its caller must learn the outcome.
     */
    void reauthorize() {
        received.filter(details -> !closed && details.required() == Role.VIEWER)
                .flatMap(details -> authorizationError(details.required()))
                .ifPresent(error -> {
                    reject(error);
                    work.cancel(error);
                });
    }

    private Optional<StatusRuntimeException> authorizationError(Role required) {
        return credentialError(now -> now.role().covers(required)
                ? Optional.empty()
                : Optional.of(AccessErrors.denied(now, method.getName(), required)));
    }

    /** Authenticates the caller again, and applies the check to the result. */
    private Optional<StatusRuntimeException> credentialError(Function<Caller, Optional<StatusRuntimeException>> check) {
        return switch (authenticate.get()) {
            case CallerAuthenticator.Result.Unauthenticated(String reason) -> Optional.of(invalid(reason));
            case CallerAuthenticator.Result.Authenticated(var now) -> check.apply(now);
        };
    }

    private static StatusRuntimeException invalid(String reason) {
        return AccessErrors.unauthenticated("the call's credentials are no longer valid: " + reason);
    }

    private AuditRecord record(ReceivedRequest details, Status status) {
        AuditInfo author = details.author();
        String id = details.write().map(WriteOptions::getRequestId).orElse("");
        return AuditRecord.newBuilder()
                .setCaller(caller.name())
                .setRole(WireEnums.ROLE.toWire(caller.role()))
                .setAddress(caller.address())
                .setSelector(caller.selector().toString())
                .setMethod(author.method())
                .setObject(author.object())
                .setRequestId(PlainText.of(id, REQUEST_ID_MAX))
                .setNode(self.value())
                .setStatus(status.getCode().name())
                .setMessage(PlainText.of(String.valueOf(status.getDescription()), MESSAGE_MAX))
                .build();
    }

    /** Passes a request on if the caller's role is sufficient. */
    private final class AuthorizingListener extends SimpleForwardingServerCallListener<Q> {
        private boolean blocked;

        AuthorizingListener(Listener<Q> handler) {
            super(handler);
        }

        @Override
        public void onMessage(Q message) {
            if (blocked) {
                return;
            }
            Message request = (Message) message;
            if (!resources.reserveRequest(request.getSerializedSize())) {
                blocked = true;
                reject(AccessErrors.requestBytesExceeded(caller));
                return;
            }
            Role required = RequiredRole.of(method, request);
            var author = new AuditInfo(caller, method.getName(), RequestSubject.of(request), self);
            received = Optional.of(new ReceivedRequest(
                    author, required, required == Role.VIEWER ? Optional.empty() : RequestSubject.options(request)));
            if (!RequiredRole.admits(caller, method, request, required)) {
                blocked = true;
                reject(AccessErrors.denied(caller, method.getName(), required));
                return;
            }
            super.onMessage(message);
        }

        @Override
        public void onHalfClose() {
            if (!blocked) {
                // The handler starts now, and the client may have delayed this since its authentication.
                Optional<StatusRuntimeException> error = credentialError(now -> now.equals(caller)
                        ? Optional.empty()
                        : Optional.of(invalid("the caller's name, role or selector has changed")));
                if (error.isPresent()) {
                    reject(error.get());
                    return;
                }
                received.ifPresentOrElse(
                        details ->
                                CallContext.withAuthor(details.author(), work).run(super::onHalfClose),
                        super::onHalfClose);
            }
        }

        @Override
        public void onComplete() {
            end();
            super.onComplete();
        }

        @Override
        public void onCancel() {
            end();
            super.onCancel();
        }

        private void end() {
            calls.remove(AuthenticatedCall.this);
            resources.end();
            work.cancel(null);
        }
    }
}
