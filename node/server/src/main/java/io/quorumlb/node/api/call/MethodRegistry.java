package io.quorumlb.node.api.call;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.quorumlb.node.api.error.ApiErrors;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the handlers of a gRPC service. A call ends with a response, an error with hints, or a logged internal
 * error.
 */
public final class MethodRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(MethodRegistry.class);

    private final Map<Class<?>, UnaryHandler<?, ?>> handlers = new ConcurrentHashMap<>();
    private final ServerServiceDefinition.Builder service;
    private final Function<StatusRuntimeException, StatusRuntimeException> errorDecorator;

    /** The handler of a unary method. */
    public interface UnaryHandler<Q, A> {
        A handle(Q request) throws InterruptedException;
    }

    /** The handler of a server-streaming method. */
    public interface StreamHandler<Q, A> {
        void start(Q request, ServerCallStreamObserver<A> responses);
    }

    /**
     * Creates a registry without handlers.
     *
     * @param errorDecorator adds hints to an error
     */
    public MethodRegistry(
            ServiceDescriptor service, Function<StatusRuntimeException, StatusRuntimeException> errorDecorator) {
        this.service = ServerServiceDefinition.builder(service);
        this.errorDecorator = errorDecorator;
    }

    /** Returns the registered handler of the unary method with this request type. */
    @SuppressWarnings("unchecked") // Each method has its own request type, and all responses are messages.
    <Q extends Message> UnaryHandler<Q, Message> handlerOf(Q request) {
        return (UnaryHandler<Q, Message>) Objects.requireNonNull(handlers.get(request.getClass()));
    }

    public <Q, A> void unary(MethodDescriptor<Q, A> method, UnaryHandler<Q, A> handler) {
        if (method.getRequestMarshaller() instanceof MethodDescriptor.ReflectableMarshaller<Q> requests) {
            handlers.put(requests.getMessageClass(), handler);
        }
        service.addMethod(
                method,
                ServerCalls.asyncUnaryCall(
                        (request, response) -> unary(request, handler, (ServerCallStreamObserver<A>) response)));
    }

    public <Q, A> void stream(MethodDescriptor<Q, A> method, StreamHandler<Q, A> stream) {
        service.addMethod(
                method,
                ServerCalls.asyncServerStreamingCall(
                        (request, responses) -> stream.start(request, (ServerCallStreamObserver<A>) responses)));
    }

    /**
     * Returns the service.
     *
     * @throws IllegalStateException if one of its methods has no handler
     */
    public ServerServiceDefinition bind() {
        return service.build();
    }

    private <Q, A> void unary(Q request, UnaryHandler<Q, A> handler, ServerCallStreamObserver<A> response) {
        // With a cancel handler set, gRPC drops a response to a cancelled call instead of throwing.
        response.setOnCancelHandler(() -> {});
        try {
            response.onNext(ProbeSecrets.forCaller(handler.handle(request)));
            response.onCompleted();
        } catch (StatusRuntimeException e) {
            response.onError(errorDecorator.apply(e));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            response.onError(ApiErrors.stopping());
        } catch (RuntimeException e) {
            LOG.error("call failed with an internal error", e);
            response.onError(ApiErrors.internalError());
        }
    }
}
