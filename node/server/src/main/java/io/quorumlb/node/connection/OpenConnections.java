package io.quorumlb.node.connection;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Counts the connections of one port from the moment they are accepted. When the port is full, a connection from an
 * address with few connections displaces the oldest one of the address with the most, so that no client can lock others
 * out.
 */
final class OpenConnections extends ServerTransportFilter {
    private final ConnectionLimits limits;
    private final Map<InetAddress, Map<InetSocketAddress, Channel>> open = new LinkedHashMap<>();
    private int count;

    OpenConnections(ConnectionLimits limits) {
        this.limits = limits;
    }

    /** Returns true if the connection is admitted. It is counted until it closes. */
    boolean admit(Channel connection) {
        if (!(connection.remoteAddress() instanceof InetSocketAddress from)) {
            // Already closed.
            return false;
        }
        Optional<Map.Entry<InetSocketAddress, Channel>> displaced;
        synchronized (this) {
            int same = connections(from.getAddress());
            if (same >= limits.perAddress()) {
                return false;
            }
            displaced = count < limits.total() ? Optional.empty() : displacedBy(same);
            if (count >= limits.total() && displaced.isEmpty()) {
                return false;
            }
            displaced.ifPresent(oldest -> remove(oldest.getValue(), oldest.getKey()));
            open.computeIfAbsent(from.getAddress(), _ -> new LinkedHashMap<>()).put(from, connection);
            count++;
        }
        displaced.ifPresent(oldest -> GrpcConnection.close(oldest.getValue()));
        connection.closeFuture().addListener(_ -> remove(connection, from));
        return true;
    }

    private int connections(InetAddress address) {
        return open.getOrDefault(address, Map.of()).size();
    }

    private Optional<Map.Entry<InetSocketAddress, Channel>> displacedBy(int newcomers) {
        return open.values().stream()
                .max(Comparator.comparingInt(Map::size))
                .filter(most -> most.size() > newcomers + 1)
                .map(most -> most.entrySet().iterator().next());
    }

    private synchronized void remove(Channel connection, InetSocketAddress from) {
        Map<InetSocketAddress, Channel> same = open.get(from.getAddress());
        // Another connection may have reused the client port of a displaced one.
        if (same != null && same.remove(from, connection)) {
            count--;
            if (same.isEmpty()) {
                open.remove(from.getAddress());
            }
        }
    }

    private synchronized Optional<Channel> find(InetSocketAddress from) {
        return Optional.ofNullable(
                open.getOrDefault(from.getAddress(), Map.of()).get(from));
    }

    /** Makes the connection available to call handlers. */
    @Override
    public Attributes transportReady(Attributes attributes) {
        return attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress from
                ? find(from)
                        .map(channel -> attributes.toBuilder()
                                .set(GrpcConnection.KEY, new GrpcConnection(channel, from.getAddress()))
                                .build())
                        .orElse(attributes)
                : attributes;
    }
}
