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

/** The calls of a service as they are answered: with a message, a refusal that names its objects, or a defect that is logged. */
final class ServiceCalls {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceCalls.class);

    private final ServerServiceDefinition.Builder service;
    private final Function<StatusRuntimeException, StatusRuntimeException> explained;

    /** One call's work. */
    interface Answer<Q, A> {
        A of(Q request) throws InterruptedException;
    }

    /** One call that answers again and again. */
    interface Stream<Q, A> {
        void start(Q request, ServerCallStreamObserver<A> answers);
    }

    /**
     * Makes a service without calls.
     *
     * @param explained adds what people need to know to a refusal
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
     * @throws IllegalStateException if one of its calls has no answer
     */
    ServerServiceDefinition bind() {
        return service.build();
    }

    private <Q, A> void answer(Q request, Answer<Q, A> answer, ServerCallStreamObserver<A> response) {
        // With a handler, an answer to a caller that has given up is dropped instead of thrown back.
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
            LOG.error("call failed by a defect", e);
            response.onError(Refusals.defect());
        }
    }
}
