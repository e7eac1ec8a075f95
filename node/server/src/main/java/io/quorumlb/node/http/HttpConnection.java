package io.quorumlb.node.http;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpChunkedInput;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.stream.ChunkedStream;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.URISyntaxException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One HTTP connection, which handles its requests one at a time. Input is read only on demand, and a client that is too
 * slow is disconnected. Everything except the handler runs on the connection's event loop.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    private static final int BAD_REQUEST = 400;
    private static final int INTERNAL_ERROR = 500;
    private static final int PART = 64 << 10;

    /** How long input is drained before closing, so that the client can read the error response. */
    private static final Duration LINGER = Duration.ofSeconds(1);

    private final Function<Request, Response> handler;
    private final Executor threads;
    private final HttpLimits limits;

    private Await await = Await.NOTHING;
    /** The remaining time that the client may take. */
    private long timeLeftNanos;

    private long awaitsSince;
    private Future<?> timeout = CompletableFuture.completedFuture(null);
    private CompletableFuture<BodyPart> part = new CompletableFuture<>();
    private boolean inputEnded;

    /** The state of the current request. */
    private boolean persistent;

    private boolean headOnly;
    private boolean expectsContinue;
    private boolean bodyEnded;

    /** The input that is expected next. */
    private enum Await {
        NOTHING,
        REQUEST,
        BODY,
        /** The unread rest of a body. */
        REST,
        /** Any input until the client disconnects. */
        END
    }

    HttpConnection(Function<Request, Response> handler, Executor threads, HttpLimits limits) {
        this.handler = handler;
        this.threads = threads;
        this.limits = limits;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        timeLeftNanos = limits.request().toNanos();
        await(context, Await.REQUEST);
    }

    private void await(ChannelHandlerContext context, Await expected) {
        await = expected;
        awaitsSince = System.nanoTime();
        closeAfter(context, timeLeftNanos);
        // Buffered input is delivered synchronously.
        context.read();
        if (inputEnded && await != Await.NOTHING) {
            onInputEnded(context);
        }
    }

    private void closeAfter(ChannelHandlerContext context, long nanos) {
        timeout.cancel(false);
        timeout = context.executor().schedule(() -> end(context), nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            timeout.cancel(false);
            timeLeftNanos -= System.nanoTime() - awaitsSince;
            Await awaited = await;
            await = Await.NOTHING;
            if (message instanceof HttpRequest request) {
                begin(context, request);
            } else if (message instanceof HttpContent content) {
                onContent(context, awaited, content);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    /** Reads on if the input so far did not complete the expected message. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (await != Await.NOTHING) {
            context.read();
        }
    }

    private void begin(ChannelHandlerContext context, HttpRequest request) {
        timeLeftNanos = limits.request().toNanos();
        persistent = HttpUtil.isKeepAlive(request);
        headOnly = request.method().equals(HttpMethod.HEAD);
        expectsContinue = HttpUtil.is100ContinueExpected(request);
        bodyEnded = false;
        if (request.decoderResult().isFailure()) {
            malformed(context, String.valueOf(request.decoderResult().cause().getMessage()));
            return;
        }
        Request parsed;
        try {
            parsed = Request.of(request, context.channel(), () -> nextPart(context));
        } catch (URISyntaxException e) {
            malformed(context, String.valueOf(e.getMessage()));
            return;
        }
        threads.execute(() -> {
            Response response = handle(parsed);
            try {
                context.executor().execute(() -> send(context, response));
            } catch (RejectedExecutionException _) {
                LOG.debug("the server stopped before it could respond path={}", parsed.path());
            }
        });
    }

    private void malformed(ChannelHandlerContext context, String reason) {
        persistent = false;
        send(context, Response.line(BAD_REQUEST, "malformed HTTP request: " + reason));
    }

    private Response handle(Request request) {
        try {
            return handler.apply(request);
        } catch (RuntimeException e) {
            LOG.error("request failed path={}", request.path(), e);
            return Response.line(INTERNAL_ERROR, "internal error; see the node's log");
        }
    }

    /** Requests the next chunk of the body. Callable from any thread. */
    private CompletableFuture<BodyPart> nextPart(ChannelHandlerContext context) {
        var requested = new CompletableFuture<BodyPart>();
        context.executor().execute(() -> {
            part = requested;
            if (!context.channel().isActive()) {
                failPendingRead();
                return;
            }
            if (expectsContinue) {
                expectsContinue = false;
                var _ = context.writeAndFlush(
                        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
            await(context, Await.BODY);
        });
        return requested;
    }

    private void onContent(ChannelHandlerContext context, Await awaited, HttpContent content) {
        bodyEnded |= content instanceof LastHttpContent;
        if (content.decoderResult().isFailure()) {
            // The remaining input cannot be parsed as a request.
            persistent = false;
            part.completeExceptionally(new IOException(content.decoderResult().cause()));
            if (awaited == Await.REST || awaited == Await.END) {
                // The response is already sent, so nothing else would close the connection.
                timeLeftNanos = LINGER.toNanos();
                await(context, Await.END);
            }
        } else if (awaited == Await.BODY) {
            part.complete(BodyPart.of(content));
        } else {
            // Deferred, because a body of thousands of chunks would otherwise overflow the stack.
            context.executor().execute(() -> {
                if (awaited == Await.REST && bodyEnded) {
                    nextRequest(context);
                } else {
                    await(context, awaited);
                }
            });
        }
    }

    private void send(ChannelHandlerContext context, Response response) {
        closeAfter(context, limits.response().toNanos());
        // A client that still expects 100 Continue may or may not send its body.
        persistent &= !expectsContinue;
        var _ = context.write(head(response));
        ChannelFuture sent = headOnly || response.length() == 0
                ? context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT)
                : context.writeAndFlush(new HttpChunkedInput(new ChunkedStream(response.content(), PART)));
        var _ = sent.addListener(end -> {
            timeout.cancel(false);
            if (!end.isSuccess() || (!persistent && bodyEnded)) {
                end(context);
            } else if (!persistent) {
                timeLeftNanos = LINGER.toNanos();
                await(context, Await.END);
            } else if (bodyEnded) {
                nextRequest(context);
            } else {
                await(context, Await.REST);
            }
        });
    }

    private HttpResponse head(Response response) {
        var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()));
        head.headers()
                .set(
                        HttpHeaderNames.DATE,
                        DateTimeFormatter.RFC_1123_DATE_TIME.format(ZonedDateTime.now(ZoneOffset.UTC)))
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set("X-Content-Type-Options", "nosniff")
                .set(HttpHeaderNames.CONTENT_LENGTH, response.length());
        response.headers().forEach(head.headers()::set);
        HttpUtil.setKeepAlive(head, persistent);
        return head;
    }

    private void nextRequest(ChannelHandlerContext context) {
        timeLeftNanos = limits.idle().toNanos();
        await(context, Await.REQUEST);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            if (await != Await.NOTHING) {
                onInputEnded(context);
            }
        }
        super.userEventTriggered(context, event);
    }

    /** Handles the end of input while more is expected. */
    private void onInputEnded(ChannelHandlerContext context) {
        timeout.cancel(false);
        if (await == Await.BODY) {
            persistent = false;
            failPendingRead();
        } else {
            end(context);
        }
        await = Await.NOTHING;
    }

    private static void end(ChannelHandlerContext context) {
        var _ = context.close();
    }

    private void failPendingRead() {
        part.completeExceptionally(new IOException("the connection was closed"));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        timeout.cancel(false);
        await = Await.NOTHING;
        failPendingRead();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // The client has disconnected or speaks another protocol.
        LOG.debug("connection from {} closed", context.channel().remoteAddress(), cause);
        end(context);
    }
}
