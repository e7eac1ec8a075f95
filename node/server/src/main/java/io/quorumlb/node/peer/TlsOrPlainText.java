package io.quorumlb.node.peer;

import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.util.AsciiString;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.node.tls.CipherSuites;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/**
 * Accepts TLS on the peer port and, during a migration, plain text too, by inspecting the first byte. The Raft port has
 * an equivalent, written against Ratis' shaded gRPC and Netty.
 */
final class TlsOrPlainText implements InternalProtocolNegotiator.ProtocolNegotiator {
    /** The content type of a TLS handshake record (RFC 8446, 5.1). */
    private static final byte HANDSHAKE = 22;

    private static final String PORT = "peer";

    private final PeerTls stage;
    private final Consumer<RejectedPeer> onRejected;
    private final InternalProtocolNegotiator.ProtocolNegotiator secured;
    private final InternalProtocolNegotiator.ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();

    private TlsOrPlainText(PeerTls stage, KeyManager key, TrustManager trust, Consumer<RejectedPeer> onRejected) {
        this.stage = stage;
        this.onRejected = onRejected;
        try {
            secured = InternalProtocolNegotiators.serverTls(GrpcSslContexts.configure(
                            SslContextBuilder.forServer(key).trustManager(trust).clientAuth(ClientAuth.REQUIRE),
                            SslProvider.JDK)
                    .ciphers(CipherSuites.cheapestFirst(Http2SecurityUtil.CIPHERS), SupportedCipherSuiteFilter.INSTANCE)
                    .build());
        } catch (SSLException e) {
            throw new IllegalStateException("every JDK supports TLS", e);
        }
    }

    /**
     * Returns the server credentials of the peer port.
     *
     * @param stage whether plain text is accepted too
     * @param key supplies this node's certificate
     * @param trust verifies the other nodes' certificates
     * @param onRejected receives rejected peers; called from many threads, must not block
     */
    static ServerCredentials credentials(
            PeerTls stage, KeyManager key, TrustManager trust, Consumer<RejectedPeer> onRejected) {
        return InternalNettyServerCredentials.create(new TlsOrPlainText(stage, key, trust, onRejected));
    }

    @Override
    public AsciiString scheme() {
        return secured.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http) {
        return new FirstByte(http);
    }

    @Override
    public void close() {
        secured.close();
        plain.close();
    }

    private static String address(ChannelHandlerContext connection) {
        return String.valueOf(connection.channel().remoteAddress());
    }

    /** Inspects the first byte, then replaces itself with the TLS or plain-text handler. */
    private final class FirstByte extends ByteToMessageDecoder {
        private final GrpcHttp2ConnectionHandler http;
        private ProtocolNegotiationEvent negotiationEvent = InternalProtocolNegotiationEvent.getDefault();

        FirstByte(GrpcHttp2ConnectionHandler http) {
            this.http = http;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
            if (event instanceof ProtocolNegotiationEvent negotiation) {
                negotiationEvent = negotiation;
            } else {
                super.userEventTriggered(context, event);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            boolean handshake = in.getByte(in.readerIndex()) == HANDSHAKE;
            if (!handshake && !stage.acceptsPlaintext()) {
                in.skipBytes(in.readableBytes());
                onRejected.accept(RejectedPeer.ofPlainText(PORT, address(context)));
                var _ = context.close();
                return;
            }
            ChannelHandler next = (handshake ? secured : plain).newHandler(http);
            context.pipeline().addAfter(context.name(), null, next);
            context.fireUserEventTriggered(negotiationEvent);
            if (handshake) {
                // The negotiation event has added the SslHandler.
                String tls = context.pipeline().context(SslHandler.class).name();
                context.pipeline().addAfter(tls, null, new HandshakeEnd());
            }
            context.pipeline().remove(this);
        }
    }

    /** Reports a failed handshake. */
    private final class HandshakeEnd extends ChannelInboundHandlerAdapter {
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
            if (event instanceof SslHandshakeCompletionEvent end) {
                // A disconnect or a timeout is not a rejection.
                if (end.cause() instanceof SSLException && !(end.cause() instanceof SslHandshakeTimeoutException)) {
                    RejectedPeer.of(PORT, address(context), end.cause()).ifPresent(onRejected);
                }
                context.pipeline().remove(this);
            }
            super.userEventTriggered(context, event);
        }
    }
}
