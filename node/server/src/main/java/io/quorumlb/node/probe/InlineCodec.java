package io.quorumlb.node.probe;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.util.Optional;

/**
 * Runs Netty codecs without an event loop: bytes go in and out on the caller's thread, which may block in between.
 * Buffers are on the heap and need no release.
 */
final class InlineCodec {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private Optional<Throwable> error = Optional.empty();

    InlineCodec(ChannelHandler... handlers) {
        channel.config().setAllocator(new UnpooledByteBufAllocator(false, true));
        channel.pipeline().addLast(handlers);
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                if (error.isEmpty()) {
                    error = Optional.of(cause);
                }
            }
        });
    }

    /** Feeds inbound bytes to the codecs. Bytes after the end of the connection or after an error are dropped. */
    void receive(byte[] bytes, int length) {
        if (channel.isOpen()) {
            channel.writeInbound(Unpooled.copiedBuffer(bytes, 0, length));
        }
    }

    /** Returns false once a codec has closed the connection. */
    boolean isOpen() {
        return channel.isOpen();
    }

    /** Encodes an outbound message. If a codec rejects it, {@link #error} returns the error. */
    void send(Object message) {
        var _ = channel.writeAndFlush(message).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    /** Returns the next decoded inbound message. */
    Optional<Object> next() {
        return Optional.ofNullable(channel.readInbound());
    }

    /** Returns the outbound bytes produced since the last call. */
    byte[] takeOutbound() {
        channel.runPendingTasks();
        var bytes = new ByteArrayOutputStream();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            byte[] copy = new byte[part.readableBytes()];
            part.readBytes(copy);
            bytes.writeBytes(copy);
        }
        return bytes.toByteArray();
    }

    /** Returns the first error. */
    Optional<Throwable> error() {
        return error;
    }
}
