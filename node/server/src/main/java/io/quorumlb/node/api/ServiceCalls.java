package io.quorumlb.node.api;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the handlers of a gRPC service. A call ends with a response, an error with hints, or a logged internal
 * error.
 */
final class ServiceCalls {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceCalls.class);

    private final ServerServiceDefinition.Builder service;
    private final Function<StatusRuntimeException, StatusRuntimeException> explained;

    /** The handler of a unary method. */
    interface Answer<Q, A> {
        A of(Q request) throws InterruptedException;
    }

    /** The handler of a server-streaming method. */
    interface Stream<Q, A> {
        void start(Q request, ServerCallStreamObserver<A> answers);
    }

    /**
     * Creates a registry without handlers.
     *
     * @param explained adds hints to an error
     */
    ServiceCalls(ServiceDescriptor service, Function<StatusRuntimeException, StatusRuntimeException> explained) {
        this.service = ServerServiceDefinition.builder(service);
        this.explained = explained;
    }

    <Q, A> void answer(MethodDescriptor<Q, A> method, Answer<Q, A> answer) {
        service.addMethod(
                method,
                ServerCalls.asyncUnaryCall(
                        (request, response) -> answer(request, answer, (ServerCallStreamObserver<A>) response)));
    }

    <Q, A> void stream(MethodDescriptor<Q, A> method, Stream<Q, A> stream) {
        service.addMethod(
                method,
                ServerCalls.asyncServerStreamingCall(
                        (request, answers) -> stream.start(request, (ServerCallStreamObserver<A>) answers)));
    }

    /**
     * Returns the service.
     *
     * @throws IllegalStateException if one of its methods has no handler
     */
    ServerServiceDefinition bind() {
        return service.build();
    }

    private <Q, A> void answer(Q request, Answer<Q, A> answer, ServerCallStreamObserver<A> response) {
        // With a cancel handler set, gRPC drops a response to a cancelled call instead of throwing.
        response.setOnCancelHandler(() -> {});
        try {
            response.onNext(ProbeSecrets.forCaller(answer.of(request)));
            response.onCompleted();
        } catch (StatusRuntimeException e) {
            response.onError(explained.apply(e));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            response.onError(Refusals.stopping());
        } catch (RuntimeException e) {
            LOG.error("call failed with an internal error", e);
            response.onError(Refusals.defect());
        }
    }
}
