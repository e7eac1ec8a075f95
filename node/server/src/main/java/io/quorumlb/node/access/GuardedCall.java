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

/** A call of somebody who has said who it is: served if the role is enough; noted if it is refused, or a write that failed. */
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

    /** Cancelled when the call is ended here: what works or waits for it stops. */
    private final Context.CancellableContext work = Context.current().withCancellation();

    private volatile Optional<Asked> asked = Optional.empty();

    /** Set once the call has been closed here: what its handler says afterwards has nobody to hear it. */
    private volatile boolean closed;

    /**
     * What came with the request.
     *
     * @param author who asked for what
     * @param needed the role that this takes
     * @param write what it says of itself; empty if the call writes nothing
     */
    private record Asked(Authorship author, Role needed, Optional<WriteOptions> write) {}

    /**
     * Guards a call.
     *
     * @param caller who makes it
     * @param recognizer finds out again who makes it
     * @param self the answering node
     * @param refused takes what is refused
     * @param held what the call holds of the node
     * @param calls has the call while it lasts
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

    /** Returns the listener that looks at the request before the handler gets it. */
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

    /** Ends the call if who has made it may not make it any more. A write goes on: its caller has to hear what became of it. */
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
                Optional.of(Denial.unauthenticated("this call was allowed when it began and is no more: " + reason));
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

    /** Lets a request through if the caller's role is enough for it. */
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
