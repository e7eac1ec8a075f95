package io.quorumlb.consensus.raft;

import io.quorumlb.quota.ConnectionLimits;
import io.quorumlb.quota.ConnectionQuota;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * Gives the Raft port the connection limits of the peer port. Ratis chooses the type of the server channel, so the
 * connections are counted in the protocol negotiator, which sees each before its first byte.
 */
final class RaftConnections extends ServerTransportFilter implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final int HANDSHAKE_SECONDS = 10;

    /**
     * The silence before a ping, and the wait for its response. The connections that a peer abandons during a partition
     * would otherwise use up its quota.
     */
    private static final int KEEPALIVE_SECONDS = 15;

    private final ConnectionQuota<Channel> quota = new ConnectionQuota<>(ConnectionLimits.PEERS);
    private final InternalProtocolNegotiator.ProtocolNegotiator negotiator;

    private RaftConnections(InternalProtocolNegotiator.ProtocolNegotiator negotiator) {
        this.negotiator = negotiator;
    }

    /** Configures a port to limit its connections, and to start them with the given negotiator. */
    static NettyServerBuilder limit(NettyServerBuilder port, InternalProtocolNegotiator.ProtocolNegotiator negotiator) {
        var connections = new RaftConnections(negotiator);
        return port.protocolNegotiator(connections)
                .addTransportFilter(connections)
                .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEPALIVE_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public AsciiString scheme() {
        return negotiator.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void handlerAdded(ChannelHandlerContext context) {
                context.pipeline().replace(this, null, negotiator.newHandler(http));
                count(context.channel());
            }
        };
    }

    private void count(Channel connection) {
        if (connection.remoteAddress() instanceof InetSocketAddress from) {
            quota.add(from, connection).ifPresent(RaftConnections::discard);
            var _ = connection.closeFuture().addListener(_ -> quota.remove(from, connection));
        }
    }

    /** A graceful close would wait for the client. */
    private static void discard(Channel connection) {
        connection.eventLoop().execute(() -> connection.unsafe().close(connection.newPromise()));
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        if (attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress from) {
            var _ = quota.establish(from);
        }
        return attributes;
    }

    @Override
    public void close() {
        negotiator.close();
    }
}
