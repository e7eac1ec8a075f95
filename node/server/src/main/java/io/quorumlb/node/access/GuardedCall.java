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
import io.quorumlb.consensus.machine.Authorship;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.net.PlainText;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** A call by an authenticated caller. Checks the caller's role, and audits rejections and failed writes. */
final class GuardedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private static final int MESSAGE_MAX = 300;
    private static final int REQUEST_ID_MAX = 64;
    private static final Set<Status.Code> NOT_ALLOWED =
            EnumSet.of(Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED);

    private final MethodDescriptor method;
    private final Caller caller;
    private final NodeId self;
    private final RefusedCalls refused;
    private final HeldByCall held;
    private final Supplier<Recognition.Found> recognizer;
    private final OpenCalls calls;

    /** Cancelled when this class ends the call, which stops the handler's work. */
    private final Context.CancellableContext work = Context.current().withCancellation();

    private volatile Optional<Asked> asked = Optional.empty();

    /** Set once the call is closed. Later output of the handler is dropped. */
    private volatile boolean closed;

    /**
     * The details of the received request.
     *
     * @param author the caller, method and object
     * @param needed the required role
     * @param write the write options; empty for a read
     */
    private record Asked(Authorship author, Role needed, Optional<WriteOptions> write) {}

    /**
     * Wraps a call.
     *
     * @param caller the authenticated caller
     * @param recognizer authenticates the caller again
     * @param self this node
     * @param refused the audit of rejected calls
     * @param held the resources that the call holds
     * @param calls tracks the call while it is open
     */
    GuardedCall(
            ServerCall<Q, R> call,
            Caller caller,
            Supplier<Recognition.Found> recognizer,
            NodeId self,
            RefusedCalls refused,
            HeldByCall held,
            OpenCalls calls) {
        super(call);
        this.recognizer = recognizer;
        this.held = held;
        this.calls = calls;
        this.method = RequiredRole.method(call.getMethodDescriptor());
        this.caller = caller;
        this.self = self;
        this.refused = refused;
    }

    /** Returns a listener that authorises the request before passing it to the handler. */
    Listener<Q> guard(Listener<Q> handler) {
        calls.add(this);
        return new Gate(handler);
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
        if (held.answer(((Message) message).getSerializedSize(), isReady())) {
            super.sendMessage(message);
        } else {
            refuse(Denial.answersWait(caller));
        }
    }

    private void refuse(StatusRuntimeException refusal) {
        close(refusal.getStatus(), Optional.ofNullable(refusal.getTrailers()).orElseGet(Metadata::new));
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (closed) {
            return;
        }
        closed = true;
        if (!status.isOk()) {
            asked.filter(what -> what.write().isPresent() || NOT_ALLOWED.contains(status.getCode()))
                    .ifPresent(what -> refused.note(record(what, status)));
        }
        super.close(status, trailers);
        held.answered();
    }

    /**
     * Ends a read whose caller is no longer authorised. A write continues, because its caller must learn the outcome.
     */
    void askAgain() {
        asked.filter(what -> !closed && what.needed() == Role.VIEWER)
                .flatMap(what -> notAllowedNow(what.needed()))
                .ifPresent(refusal -> {
                    refuse(refusal);
                    work.cancel(refusal);
                });
    }

    private Optional<StatusRuntimeException> notAllowedNow(Role needed) {
        return switch (recognizer.get()) {
            case Recognition.Found.Unknown(String reason) ->
                Optional.of(Denial.unauthenticated("the call's credentials are no longer valid: " + reason));
            case Recognition.Found.Known(var now) ->
                now.role().covers(needed)
                        ? Optional.empty()
                        : Optional.of(Denial.denied(now, method.getName(), needed));
        };
    }

    private AuditRecord record(Asked what, Status status) {
        Authorship author = what.author();
        String id = what.write().map(WriteOptions::getRequestId).orElse("");
        return AuditRecord.newBuilder()
                .setCaller(caller.name())
                .setRole(WireEnums.ROLE.toWire(caller.role()))
                .setAddress(caller.address())
                .setMethod(author.method())
                .setObject(author.object())
                .setRequestId(PlainText.of(id, REQUEST_ID_MAX))
                .setNode(self.value())
                .setStatus(status.getCode().name())
                .setMessage(PlainText.of(String.valueOf(status.getDescription()), MESSAGE_MAX))
                .build();
    }

    /** Passes a request on if the caller's role is sufficient. */
    private final class Gate extends SimpleForwardingServerCallListener<Q> {
        private boolean shut;

        Gate(Listener<Q> handler) {
            super(handler);
        }

        @Override
        public void onMessage(Q message) {
            if (shut) {
                return;
            }
            Message request = (Message) message;
            if (!held.request(request.getSerializedSize())) {
                shut = true;
                refuse(Denial.requestsWait(caller));
                return;
            }
            Role needed = RequiredRole.of(method, request);
            var author = new Authorship(caller, method.getName(), RequestSubject.of(request), self);
            asked = Optional.of(new Asked(
                    author, needed, needed == Role.VIEWER ? Optional.empty() : RequestSubject.options(request)));
            if (!caller.role().covers(needed)) {
                shut = true;
                refuse(Denial.denied(caller, method.getName(), needed));
                return;
            }
            super.onMessage(message);
        }

        @Override
        public void onHalfClose() {
            if (!shut) {
                asked.ifPresentOrElse(
                        what -> AskedCall.by(what.author(), work).run(super::onHalfClose), super::onHalfClose);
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
            calls.remove(GuardedCall.this);
            held.end();
            work.cancel(null);
        }
    }
}
