package io.quorumlb.ovs.openflow;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.timeout.IdleStateEvent;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Fires an idle event after an interval without a message, and then every half interval. Unlike Netty's {@code
 * IdleStateHandler}, it follows a changed interval.
 */
final class EchoTimer extends ChannelInboundHandlerAdapter {
    private final Supplier<Duration> interval;
    private long lastReadNanos;

    EchoTimer(Supplier<Duration> interval) {
        this.interval = interval;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        lastReadNanos = context.executor().ticker().nanoTime();
        check(context);
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        lastReadNanos = context.executor().ticker().nanoTime();
        context.fireChannelRead(message);
    }

    private void check(ChannelHandlerContext context) {
        if (!context.channel().isOpen()) {
            return;
        }
        long nanos = interval.get().toNanos();
        long left = lastReadNanos + nanos - context.executor().ticker().nanoTime();
        if (left <= 0) {
            context.fireUserEventTriggered(IdleStateEvent.READER_IDLE_STATE_EVENT);
        }
        var _ = context.executor().schedule(() -> check(context), left > 0 ? left : nanos / 2, TimeUnit.NANOSECONDS);
    }
}
