package io.quorumlb.node.http;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Any bytes get well-formed responses without an internal error, and the connection closes when the input ends. */
class HttpServerFuzzTest extends FuzzTarget {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final HttpLimits LIMITS = new HttpLimits(NEVER, NEVER, NEVER, HttpLimits.DEFAULT.connections());
    private static final List<String> REQUESTS = Stream.of(
                    "GET /metrics?a=b HTTP/1.1\nHost: localhost\n\nHEAD /a%20b HTTP/1.0\n\n",
                    "POST /read HTTP/1.1\nHost: a\nContent-Length: 2\nExpect: 100-continue\n\n{}GET / HTTP/1.1\nHost: a\n\n",
                    "POST /read HTTP/1.1\nHost: a\nTransfer-Encoding: chunked\n\n2;x=y\n{}\n1\n \n0\nTrailer: x\n\n",
                    "POST /ignore HTTP/1.1\nHost: a\nTransfer-Encoding: chunked\n\n2\n{}\n0\n\nGET / HTTP/1.1\nHost: a\n\n",
                    "PUT http://a/ignore HTTP/1.1\nHost: a\nConnection: close\nContent-Length: 3\n\nabc")
            .map(request -> request.replace("\n", "\r\n"))
            .toList();

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(connection("whole", Integer.MAX_VALUE), connection("pieces", 7));
    }

    /** Such a connection had no timeout, and held one of the port's connection slots until the node stopped. */
    @Test
    void malformedChunkInAnUnreadBodyClosesTheConnection() throws Exception {
        String rest = " HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n";
        for (byte[] request : FuzzCase.utf8("POST /ignore" + rest, "POST /{" + rest)) {
            assertTrue(new Exchange(request, 7).run().startsWith("HTTP/1.1 "));
        }
    }

    private static FuzzCase<String> connection(String name, int pieceBytes) {
        return FuzzCase.of(name, () -> FuzzCase.utf8(REQUESTS.toArray(String[]::new)), input -> {
                    String output = new Exchange(input, pieceBytes).run();
                    assertTrue(output.isEmpty() || output.startsWith("HTTP/1.1 "), output);
                    assertFalse(output.contains("\nHTTP/1.1 500") || output.startsWith("HTTP/1.1 500"), output);
                    return FuzzCase.present(Optional.of(output).filter(text -> text.contains("HTTP/1.1 200")));
                })
                // A request of 16 bytes gets a response with headers and a buffer.
                .allocating(input -> (512 << 10) + 8_192L * input.length);
    }

    /** One connection on an in-memory channel. The handler runs on the caller's thread, and feeds the channel while it waits. */
    private static final class Exchange {
        private final EmbeddedChannel channel = new EmbeddedChannel(false, false);
        private final Queue<Runnable> handlers = new ArrayDeque<>();
        private final ByteBuf input;
        private final int pieceBytes;
        private boolean inputEnded;

        Exchange(byte[] input, int pieceBytes) {
            this.input = Unpooled.wrappedBuffer(input);
            this.pieceBytes = pieceBytes;
        }

        String run() throws Exception {
            channel.config().setAutoRead(false);
            HttpEndpoint.addHttpHandlers(channel.pipeline(), new HttpConnection(this::handle, handlers::add, LIMITS));
            channel.register();
            try {
                while (channel.isOpen()) {
                    step();
                }
                var output = new StringBuilder();
                channel.outboundMessages()
                        .forEach(part -> output.append(((ByteBuf) part).toString(StandardCharsets.ISO_8859_1)));
                return output.toString();
            } finally {
                channel.finishAndReleaseAll();
            }
        }

        private Response handle(Request request) {
            boolean more = request.path().equals("/read");
            while (more) {
                CompletableFuture<BodyPart> part = request.nextPart();
                while (!part.isDone()) {
                    step();
                }
                more = !part.isCompletedExceptionally() && !part.join().last();
            }
            return Response.line(200, "ok");
        }

        private void step() {
            if (channel.hasPendingTasks()) {
                channel.runPendingTasks();
            } else if (!handlers.isEmpty()) {
                handlers.remove().run();
            } else if (input.isReadable() && channel.isOpen()) {
                channel.writeInbound(
                        Unpooled.copiedBuffer(input.readSlice(Math.min(pieceBytes, input.readableBytes()))));
            } else {
                assertFalse(inputEnded, "the connection waits for input after the end of the input");
                inputEnded = true;
                channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            }
        }
    }
}
