package io.quorumlb.consensus.raft;

import io.grpc.ServerServiceDefinition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.ratis.thirdparty.io.grpc.HandlerRegistry;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerMethodDefinition;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC services that the Raft port serves besides Raft. Ratis shades gRPC, so each call crosses a {@link
 * BridgedCall}. The services authenticate their callers themselves. Thread-safe.
 */
final class BridgedServices extends HandlerRegistry {
    private static final Bytes BYTES = new Bytes();

    private volatile Map<String, ServerMethodDefinition<byte[], byte[]>> methods = Map.of();

    /** Replaces the services. Open calls continue. */
    void serve(List<ServerServiceDefinition> services, int requestBytesMax) {
        methods = services.stream()
                .flatMap(service -> service.getMethods().stream())
                .collect(Collectors.toUnmodifiableMap(
                        method -> method.getMethodDescriptor().getFullMethodName(),
                        method -> bridge(method, requestBytesMax)));
    }

    /** Returns false for the methods of Ratis. */
    static boolean isBridged(MethodDescriptor<?, ?> method) {
        return method.getRequestMarshaller() instanceof Bytes;
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
        return methods.get(name);
    }

    private static ServerMethodDefinition<byte[], byte[]> bridge(
            io.grpc.ServerMethodDefinition<?, ?> method, int requestBytesMax) {
        return ServerMethodDefinition.create(
                MethodDescriptor.newBuilder(BYTES, BYTES)
                        .setFullMethodName(method.getMethodDescriptor().getFullMethodName())
                        .setType(MethodDescriptor.MethodType.valueOf(
                                method.getMethodDescriptor().getType().name()))
                        .build(),
                (call, _) -> new BridgedCall<>(call, method).start(requestBytesMax));
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
