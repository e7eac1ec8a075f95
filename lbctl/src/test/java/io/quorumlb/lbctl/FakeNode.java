package io.quorumlb.lbctl;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.http.HttpLimits;
import io.quorumlb.node.http.LocalEndpoint;
import io.quorumlb.node.json.HostNames;
import io.quorumlb.node.json.JsonGateway;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ListAuditRecordsResponse;
import io.quorumlb.proto.v1.ListGuardHoldsResponse;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.WriteOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * A node's JSON port on loopback, with scripted responses and failures. Each RPC returns its responses in order and
 * repeats the last one.
 */
final class FakeNode implements AutoCloseable {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final Map<String, Deque<Answer>> answers = new ConcurrentHashMap<>();
    private final List<Message> requests = new CopyOnWriteArrayList<>();
    private final List<String> requestIds = new CopyOnWriteArrayList<>();
    private final List<String> callers = new CopyOnWriteArrayList<>();
    private final JsonGateway gateway;
    private final HttpEndpoint server;

    private sealed interface Answer {
        record Response(Message message) implements Answer {}

        record Late(Duration after, Message message) implements Answer {}

        record Failure(StatusRuntimeException error) implements Answer {}

        record Silence() implements Answer {}

        record Crash() implements Answer {}
    }

    FakeNode() {
        this(Optional.empty());
    }

    /** Creates a node that uses TLS. */
    FakeNode(SSLContext tls) {
        this(Optional.of(tls));
    }

    private FakeNode(Optional<SSLContext> tls) {
        var service = ServerServiceDefinition.builder(ControlServiceGrpc.getServiceDescriptor());
        ControlServiceGrpc.getServiceDescriptor().getMethods().forEach(method -> add(service, method));
        try {
            var addresses = new TreeSet<>(List.of(Ipv4Address.parse("127.0.0.1")));
            gateway = new JsonGateway(
                    ServerInterceptors.intercept(service.build(), new CallerRecorder()),
                    new HostNames(new TreeSet<>(List.of(SeveralAddresses.NAME)), HostNames.UnknownNames.REJECTED));
            server = HttpEndpoint.start(addresses, 0, gateway, tls, HttpLimits.DEFAULT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Records the credentials of each caller. */
    private final class CallerRecorder implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            Optional.ofNullable(headers.get(AUTHORIZATION)).ifPresent(callers::add);
            SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
            if (session != null) {
                try {
                    callers.add(session.getPeerPrincipal().getName());
                } catch (SSLPeerUnverifiedException _) {
                    // The caller presented no certificate.
                }
            }
            return next.startCall(call, headers);
        }
    }

    @SuppressWarnings("unchecked") // the method's own marshallers make and read the messages
    private void add(ServerServiceDefinition.Builder service, MethodDescriptor<?, ?> method) {
        String name = String.valueOf(method.getBareMethodName());
        service.addMethod(
                (MethodDescriptor<Message, Message>) method,
                ServerCalls.asyncUnaryCall((request, observer) -> answer(name, request, observer)));
    }

    private void answer(String method, Message request, StreamObserver<Message> observer) {
        if (method.equals("ListGuardHolds") && !answers.containsKey(method)) {
            // Follows most writes; tests that prepare no answer for it see a cluster without holds.
            observer.onNext(ListGuardHoldsResponse.getDefaultInstance());
            observer.onCompleted();
            return;
        }
        if (request instanceof ListPoolsRequest && !answers.containsKey(method)) {
            // Follows the creation of a member or listener, to look for a direct pool.
            observer.onNext(ListPoolsResponse.getDefaultInstance());
            observer.onCompleted();
            return;
        }
        if (method.equals("ListAuditRecords") && !answers.containsKey(method)) {
            // Follows a write that may have changed nothing.
            observer.onNext(ListAuditRecordsResponse.getDefaultInstance());
            observer.onCompleted();
            return;
        }
        note(request);
        switch (next(method)) {
            case Answer.Response(var message) -> {
                observer.onNext(message);
                observer.onCompleted();
            }
            case Answer.Late(var after, var message) ->
                // Not by the common pool: 'maglev simulate' of another test keeps that busy for seconds.
                CompletableFuture.delayedExecutor(after.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                        .execute(() -> {
                            observer.onNext(message);
                            observer.onCompleted();
                        });
            case Answer.Failure(var error) -> observer.onError(error);
            case Answer.Silence() -> {}
            case Answer.Crash() -> server.close();
        }
    }

    /** Records the request ID separately, so that tests can compare requests. */
    private void note(Message request) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName("options");
        if (field == null) {
            requests.add(request);
            return;
        }
        WriteOptions options = (WriteOptions) request.getField(field);
        requestIds.add(options.getRequestId());
        WriteOptions rest = options.toBuilder().clearRequestId().build();
        Message.Builder requested = request.toBuilder();
        requests.add(
                rest.equals(WriteOptions.getDefaultInstance())
                        ? requested.clearField(field).build()
                        : requested.setField(field, rest).build());
    }

    private Answer next(String method) {
        Deque<Answer> queue = answers.getOrDefault(method, new ArrayDeque<>());
        if (queue.isEmpty()) {
            return new Answer.Failure(Status.INTERNAL
                    .withDescription("no answer prepared for " + method)
                    .asRuntimeException());
        }
        return queue.size() > 1 ? queue.removeFirst() : queue.getFirst();
    }

    private FakeNode prepare(String method, Answer answer) {
        answers.computeIfAbsent(method, _ -> new ArrayDeque<>()).add(answer);
        return this;
    }

    /** Discards all scripted responses. */
    FakeNode reset() {
        answers.clear();
        return this;
    }

    FakeNode answers(String method, Message response) {
        return prepare(method, new Answer.Response(response));
    }

    FakeNode answersAfter(Duration time, String method, Message response) {
        return prepare(method, new Answer.Late(time, response));
    }

    FakeNode fails(String method, Status status) {
        return prepare(method, new Answer.Failure(status.asRuntimeException()));
    }

    /** Fails with error details. */
    FakeNode fails(String method, com.google.rpc.Status status) {
        return prepare(method, new Answer.Failure(StatusProto.toStatusRuntimeException(status)));
    }

    FakeNode neverAnswers(String method) {
        return prepare(method, new Answer.Silence());
    }

    FakeNode breaksOff(String method) {
        return prepare(method, new Answer.Crash());
    }

    List<Message> requests() {
        return new ArrayList<>(requests);
    }

    /** Returns the request ids of the writes, in order. */
    List<String> requestIds() {
        return new ArrayList<>(requestIds);
    }

    /** Returns the callers' authorization headers and certificate subjects. */
    List<String> callers() {
        return new ArrayList<>(callers);
    }

    Message onlyRequest() {
        if (requests.size() != 1) {
            throw new AssertionError("not one request: " + requests);
        }
        return requests.getFirst();
    }

    /** Listens on a unix socket as well. */
    LocalEndpoint local(Path socket) throws IOException {
        return LocalEndpoint.start(socket, "quorumlb", gateway, HttpLimits.DEFAULT);
    }

    String endpoint() {
        return "127.0.0.1:" + server.listening().getFirst().getPort();
    }

    @Override
    public void close() {
        server.close();
    }
}
