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
 * Netty's codecs without its event loops: bytes go in and come out in the thread of the caller, which may block between. Its
 * memory is the garbage collector's.
 */
final class InlineCodec {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private Optional<Throwable> trouble = Optional.empty();

    InlineCodec(ChannelHandler... handlers) {
        channel.config().setAllocator(new UnpooledByteBufAllocator(false, true));
        channel.pipeline().addLast(handlers);
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                if (trouble.isEmpty()) {
                    trouble = Optional.of(cause);
                }
            }
        });
    }

    /** Takes bytes that came from the other side; those after its end or after trouble are dropped. */
    void receive(byte[] bytes, int length) {
        if (channel.isOpen()) {
            channel.writeInbound(Unpooled.copiedBuffer(bytes, 0, length));
        }
    }

    /** Returns false once a codec has ended the connection. */
    boolean isOpen() {
        return channel.isOpen();
    }

    /** Takes a message for the other side. A codec that rejects it shows that in {@link #trouble}. */
    void send(Object message) {
        var _ = channel.writeAndFlush(message).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    /** Returns the next message that came of the bytes. */
    Optional<Object> next() {
        return Optional.ofNullable(channel.readInbound());
    }

    /** Returns the bytes for the other side that have come up since the last call. */
    byte[] toSend() {
        channel.runPendingTasks();
        var bytes = new ByteArrayOutputStream();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            byte[] copy = new byte[part.readableBytes()];
            part.readBytes(copy);
            bytes.writeBytes(copy);
        }
        return bytes.toByteArray();
    }

    /** Returns the first thing that went wrong. */
    Optional<Throwable> trouble() {
        return trouble;
    }
}
