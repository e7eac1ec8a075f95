package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.model.RejectedPeer;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.ProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandshakeTimeoutException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * Accepts TLS on the Raft port and, during a TLS rollout, plain text too; the first byte decides. Ratis shades gRPC and
 * Netty, so the peer port has a copy of this class for the unshaded libraries.
 */
final class TlsOrPlainText implements InternalProtocolNegotiator.ProtocolNegotiator {
    /** The type of a TLS handshake record (RFC 8446, 5.1). */
    private static final byte HANDSHAKE = 22;

    private static final String PORT = "raft";

    private final RaftTls tls;
    private final Consumer<RejectedPeer> rejectionListener;
    private final InternalProtocolNegotiator.ProtocolNegotiator secured;
    private final InternalProtocolNegotiator.ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();

    TlsOrPlainText(RaftTls tls, Consumer<RejectedPeer> rejectionListener) {
        this.tls = tls;
        this.rejectionListener = rejectionListener;
        try {
            secured = InternalProtocolNegotiators.serverTls(GrpcSslContexts.configure(
                            SslContextBuilder.forServer(tls.key())
                                    .trustManager(tls.trust())
                                    .clientAuth(ClientAuth.REQUIRE),
                            SslProvider.JDK)
                    .build());
        } catch (SSLException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        }
    }

    @Override
    public AsciiString scheme() {
        return secured.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http) {
        return new ProtocolDetector(http);
    }

    @Override
    public void close() {
        secured.close();
        plain.close();
    }

    private static String address(ChannelHandlerContext connection) {
        return String.valueOf(connection.channel().remoteAddress());
    }

    /** Waits for the first byte, then replaces itself with the matching handler. */
    private final class ProtocolDetector extends ByteToMessageDecoder {
        private final GrpcHttp2ConnectionHandler http;
        private ProtocolNegotiationEvent negotiationEvent = InternalProtocolNegotiationEvent.getDefault();

        ProtocolDetector(GrpcHttp2ConnectionHandler http) {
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
            if (!handshake && !tls.stage().acceptsPlaintext()) {
                in.skipBytes(in.readableBytes());
                rejectionListener.accept(RejectedPeer.ofPlainText(PORT, address(context)));
                var _ = context.close();
                return;
            }
            ChannelHandler next = (handshake ? secured : plain).newHandler(http);
            context.pipeline().addAfter(context.name(), null, next);
            context.fireUserEventTriggered(negotiationEvent);
            if (handshake) {
                // The negotiation event has added the SslHandler.
                String tls = context.pipeline().context(SslHandler.class).name();
                context.pipeline().addAfter(tls, null, new HandshakeListener());
            }
            context.pipeline().remove(this);
        }
    }

    /** Reports a failed handshake. */
    private final class HandshakeListener extends ChannelInboundHandlerAdapter {
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
            if (event instanceof SslHandshakeCompletionEvent end) {
                // A disconnect or a timeout is not a rejection; a slow peer may retry.
                if (end.cause() instanceof SSLException && !(end.cause() instanceof SslHandshakeTimeoutException)) {
                    RejectedPeer.of(PORT, address(context), end.cause()).ifPresent(rejectionListener);
                }
                context.pipeline().remove(this);
            }
            super.userEventTriggered(context, event);
        }
    }
}
