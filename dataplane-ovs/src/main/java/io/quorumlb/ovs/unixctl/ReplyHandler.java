package io.quorumlb.ovs.unixctl;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Matches the daemon's responses to the waiting calls. Responses arrive in the order of the calls. */
final class ReplyHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private record Pending(int id, CompletableFuture<Reply> response) {}

    private final Deque<Pending> waiting = new ArrayDeque<>();
    private @Nullable IOException ended;

    /** Registers a call and returns its future response. */
    synchronized CompletableFuture<Reply> expect(int id) {
        var response = new CompletableFuture<Reply>();
        if (ended != null) {
            response.completeExceptionally(ended);
        } else {
            waiting.addLast(new Pending(id, response));
        }
        return response;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext from, ByteBuf json) throws IOException {
        if (hasEnded()) {
            // The decoder still delivers the messages that followed the invalid one in the same read.
            return;
        }
        Reply reply;
        try (var in = new ByteBufInputStream(json)) {
            reply = Reply.parse(in);
        }
        synchronized (this) {
            Pending first = waiting.peekFirst();
            if (first == null || reply.id() != first.id) {
                throw new IOException("the daemon sent an unexpected response");
            }
            waiting.removeFirst();
            first.response.complete(reply);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext failed, Throwable cause) {
        end(new IOException("invalid JSON-RPC on the socket: " + cause.getMessage(), cause));
        var _ = failed.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext closed) {
        end(new IOException("the daemon closed the connection"));
    }

    private synchronized boolean hasEnded() {
        return ended != null;
    }

    private synchronized void end(IOException cause) {
        if (ended == null) {
            ended = cause;
        }
        for (Pending pending : waiting) {
            pending.response.completeExceptionally(ended);
        }
        waiting.clear();
    }
}
