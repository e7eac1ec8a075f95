package io.quorumlb.node.connection;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.netty.channel.Channel;
import io.quorumlb.quota.ConnectionLimits;
import io.quorumlb.quota.ConnectionQuota;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Applies a {@link ConnectionQuota} to the connections of one port. */
final class OpenConnections extends ServerTransportFilter {
    private final ConnectionQuota<Channel> quota;

    OpenConnections(ConnectionLimits limits) {
        this.quota = new ConnectionQuota<>(limits);
    }

    /** Returns true if the connection is admitted. It is counted until it closes. */
    boolean admit(Channel connection) {
        if (!(connection.remoteAddress() instanceof InetSocketAddress from)) {
            // Already closed.
            return false;
        }
        Optional<Channel> surplus = quota.add(from, connection);
        if (surplus.equals(Optional.of(connection))) {
            return false;
        }
        surplus.ifPresent(GrpcConnection::close);
        connection.closeFuture().addListener(_ -> quota.remove(from, connection));
        return true;
    }

    /** Ends the handshake, and makes the connection available to call handlers. */
    @Override
    public Attributes transportReady(Attributes attributes) {
        return attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress from
                ? quota.establish(from)
                        .map(channel -> attributes.toBuilder()
                                .set(GrpcConnection.KEY, new GrpcConnection(channel, from.getAddress()))
                                .build())
                        .orElse(attributes)
                : attributes;
    }
}
