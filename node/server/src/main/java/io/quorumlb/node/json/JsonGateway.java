package io.quorumlb.node.json;

import com.google.protobuf.Message;
import com.google.rpc.Code;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.quorumlb.node.connection.CallThreads;
import io.quorumlb.node.http.Answer;
import io.quorumlb.node.http.Request;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the unary methods of a gRPC service over HTTP/1.1. A request is {@code POST /<service>/<Method>} with proto3
 * JSON or {@code application/x-protobuf}, and the response uses the same format. Calls go to the gRPC handlers
 * themselves, so a new method needs no change here.
 */
public final class JsonGateway implements Function<Request, Answer> {
    private static final Logger LOG = LoggerFactory.getLogger(JsonGateway.class);

    private final String service;
    private final SortedMap<String, UnaryMethod<?, ?>> methods = new TreeMap<>();
    private final HostNames names;
    private final Bodies bodies = new Bodies();
    private final Executor threads = CallThreads.open("json-call-");

    /**
     * Creates a gateway for all unary methods of a protobuf service.
     *
     * @param names the host names that clients may use
     */
    public JsonGateway(ServerServiceDefinition service, HostNames names) {
        this.names = names;
        this.service = service.getServiceDescriptor().getName();
        service.getMethods().stream()
                .filter(method -> method.getMethodDescriptor().getType() == MethodType.UNARY)
                .forEach(method ->
                        methods.put(String.valueOf(method.getMethodDescriptor().getBareMethodName()), unary(method)));
    }

    @SuppressWarnings("unchecked") // protobuf marshallers handle only messages
    private UnaryMethod<Message, Message> unary(ServerMethodDefinition<?, ?> method) {
        return new UnaryMethod<>((ServerMethodDefinition<Message, Message>) method, threads);
    }

    @Override
    public Answer apply(Request request) {
        BodyFormat format = BodyFormat.ofAnswer(request.header("Content-Type"));
        try {
            return format.answer(call(request, format));
        } catch (Problem problem) {
            return format.refusal(problem);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return format.refusal(
                    Problem.of(Code.UNAVAILABLE, "STOPPING", "this node is stopping: retry on another node"));
        } catch (RuntimeException e) {
            LOG.error("call failed with an internal error path={}", request.path(), e);
            return format.refusal(
                    Problem.of(Code.INTERNAL, "DEFECT", "internal error: see this node's log for details"));
        }
    }

    private Message call(Request request, BodyFormat format) throws Problem, InterruptedException {
        names.check(request);
        UnaryMethod<?, ?> method = method(request);
        Duration limit = CallTimeout.of(request.header(CallTimeout.HEADER));
        return answer(method, request, format, limit);
    }

    private <Q extends Message, R extends Message> Message answer(
            UnaryMethod<Q, R> method, Request request, BodyFormat format, Duration limit)
            throws Problem, InterruptedException {
        try (OpenCall<Q, R> call = method.open(CallOrigin.headers(request), CallOrigin.attributes(request))) {
            Message.Builder message = bodies.read(request, body -> {
                Message.Builder read = method.newRequest();
                if (body.length > 0) {
                    format.check(request.header("Content-Type"));
                    format.read(body, read);
                }
                return read;
            });
            return call.answer(message, limit);
        }
    }

    private UnaryMethod<?, ?> method(Request request) throws Problem {
        String[] parts = request.path().split("/", -1);
        UnaryMethod<?, ?> method =
                parts.length == 3 && parts[0].isEmpty() && parts[1].equals(service) ? methods.get(parts[2]) : null;
        if (method == null) {
            throw Problem.of(
                            Code.UNIMPLEMENTED,
                            "UNKNOWN_PATH",
                            "unknown path: use POST /%s/METHOD, where METHOD is one of %s"
                                    .formatted(service, String.join(", ", methods.keySet())))
                    .status(HttpStatus.NOT_FOUND);
        }
        if (!request.method().equals("POST")) {
            throw Problem.of(
                            Code.UNIMPLEMENTED,
                            "NOT_POST",
                            "the API accepts only POST, not %s".formatted(Problem.excerpt(request.method())))
                    .status(HttpStatus.METHOD_NOT_ALLOWED);
        }
        return method;
    }
}
