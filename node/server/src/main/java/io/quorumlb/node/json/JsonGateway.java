package io.quorumlb.node.json;

import com.google.protobuf.Message;
import com.google.rpc.Code;
import io.grpc.Attributes;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.quorumlb.node.connection.CallThreads;
import io.quorumlb.node.connection.HttpDeadline;
import io.quorumlb.node.http.Request;
import io.quorumlb.node.http.Response;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the unary methods of a gRPC service over HTTP/1.1. A request is {@code POST /<service>/<Method>} with proto3
 * JSON or {@code application/x-protobuf}, and the response uses the same format. Calls go to the gRPC handlers
 * themselves, so a new method needs no change here.
 */
public final class JsonGateway implements Function<Request, Response> {
    private static final Logger LOG = LoggerFactory.getLogger(JsonGateway.class);

    private final String service;
    private final SortedMap<String, UnaryMethod<?, ?>> methods = new TreeMap<>();
    private final HostNames names;
    private final BodyReader bodyReader = new BodyReader();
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
    public Response apply(Request request) {
        BodyFormat format = BodyFormat.forResponse(request.header("Content-Type"));
        try {
            return format.response(call(request, format));
        } catch (GatewayException error) {
            return format.errorResponse(error);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return format.errorResponse(
                    GatewayException.of(Code.UNAVAILABLE, "STOPPING", "this node is stopping: retry on another node"));
        } catch (RuntimeException e) {
            LOG.error("call failed with an internal error path={}", request.path(), e);
            return format.errorResponse(
                    GatewayException.of(Code.INTERNAL, "DEFECT", "internal error: see this node's log for details"));
        }
    }

    private Message call(Request request, BodyFormat format) throws GatewayException, InterruptedException {
        names.check(request);
        UnaryMethod<?, ?> method = method(request);
        Duration timeout = CallTimeout.of(request.header(CallTimeout.HEADER));
        return invoke(method, request, format, timeout);
    }

    private <Q extends Message, R extends Message> Message invoke(
            UnaryMethod<Q, R> method, Request request, BodyFormat format, Duration timeout)
            throws GatewayException, InterruptedException {
        Attributes attributes = CallOrigin.attributes(request).toBuilder()
                .set(HttpDeadline.KEY, Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS))
                .build();
        try (OpenCall<Q, R> call = method.open(CallOrigin.headers(request), attributes)) {
            Message.Builder message = bodyReader.read(request, body -> {
                Message.Builder read = method.newRequest();
                if (body.length > 0) {
                    format.requireContentType(request.header("Content-Type"));
                    format.read(body, read);
                }
                return read;
            });
            return call.invoke(message, timeout);
        }
    }

    private UnaryMethod<?, ?> method(Request request) throws GatewayException {
        String[] parts = request.path().split("/", -1);
        UnaryMethod<?, ?> method =
                parts.length == 3 && parts[0].isEmpty() && parts[1].equals(service) ? methods.get(parts[2]) : null;
        if (method == null) {
            throw GatewayException.of(
                            Code.UNIMPLEMENTED,
                            "UNKNOWN_PATH",
                            "unknown path: use POST /%s/METHOD, where METHOD is one of %s"
                                    .formatted(service, String.join(", ", methods.keySet())))
                    .status(HttpStatus.NOT_FOUND);
        }
        if (!request.method().equals("POST")) {
            throw GatewayException.of(
                            Code.UNIMPLEMENTED,
                            "NOT_POST",
                            "the API accepts only POST, not %s".formatted(GatewayException.excerpt(request.method())))
                    .status(HttpStatus.METHOD_NOT_ALLOWED);
        }
        return method;
    }
}
