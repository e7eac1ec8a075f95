package io.quorumlb.node.connection;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the memory that a port's calls hold before their requests are complete: the streams and the partial request
 * bytes. Over the limit, the address that holds the most loses its largest connection. The bytes of a complete request
 * no longer count.
 */
final class OpenStreams extends ServerStreamTracer.Factory {
    /** The approximate memory cost of an empty stream. */
    private static final int STREAM_BYTES = 16 << 10;

    private final long bytesMax;
    private final Map<InetAddress, Map<GrpcConnection, Long>> held = new HashMap<>();
    private long bytes;

    /**
     * Creates the limit of one port.
     *
     * @param bytesMax the total limit, where each stream counts as {@value #STREAM_BYTES}
     */
    OpenStreams(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new Stream();
    }

    private synchronized void add(GrpcConnection connection, long more) {
        Map<GrpcConnection, Long> same = held.computeIfAbsent(connection.address(), _ -> new LinkedHashMap<>());
        same.merge(connection, more, Long::sum);
        bytes += more;
        if (same.getOrDefault(connection, 0L) == 0) {
            same.remove(connection);
            if (same.isEmpty()) {
                held.remove(connection.address());
            }
        }
        if (more > 0 && bytes > bytesMax) {
            heaviest().ifPresent(GrpcConnection::close);
        }
    }

    private Optional<GrpcConnection> heaviest() {
        return held.values().stream()
                .max((one, other) -> Long.compare(sum(one), sum(other)))
                .flatMap(same -> same.entrySet().stream().max(Map.Entry.comparingByValue()))
                .map(Map.Entry::getKey);
    }

    private static long sum(Map<GrpcConnection, Long> connections) {
        return connections.values().stream().mapToLong(Long::longValue).sum();
    }

    /** One call. */
    private final class Stream extends ServerStreamTracer {
        private Optional<GrpcConnection> connection = Optional.empty();
        private long arriving;
        private boolean closed;

        @Override
        public synchronized void serverCallStarted(ServerCallInfo<?, ?> call) {
            if (!closed) {
                connection = GrpcConnection.of(call.getAttributes());
                // On a busy node, much of the request arrives before its call starts.
                connection.ifPresent(by -> add(by, STREAM_BYTES + arriving));
            }
        }

        @Override
        public synchronized void inboundWireSize(long more) {
            if (!closed) {
                arriving += more;
                connection.ifPresent(by -> add(by, more));
            }
        }

        @Override
        public synchronized void inboundMessageRead(int number, long wireSize, long size) {
            arrived();
        }

        @Override
        public synchronized void streamClosed(Status status) {
            arrived();
            closed = true;
            connection.ifPresent(by -> add(by, -STREAM_BYTES));
            connection = Optional.empty();
        }

        private void arrived() {
            if (arriving > 0) {
                long all = arriving;
                arriving = 0;
                connection.ifPresent(by -> add(by, -all));
            }
        }
    }
}
