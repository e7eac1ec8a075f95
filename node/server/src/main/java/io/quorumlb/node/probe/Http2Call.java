package io.quorumlb.node.probe;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2Settings;
import io.quorumlb.node.probe.ProbeFailure.Kind;
import java.io.IOException;
import java.util.Optional;

/** One request and its response on a new HTTP/2 connection. Not thread-safe. */
final class Http2Call {
    private static final int BUFFER = 4 * 1024;
    private static final int HEADERS_MAX = 128 * 1024;

    /** More than a probe reads, so the window never needs an update. */
    private static final int WINDOW = 1024 * 1024;

    private final ProbeStream stream;
    private final String protocol;
    private final InlineCodec codec;
    private final Http2FrameStream request;
    private final byte[] buffer = new byte[BUFFER];
    private boolean started;
    private boolean ended;
    private String closeReason = "closed without a response";

    /** Receives the parts of a response. */
    interface Listener {
        /** Receives an interim response, the headers or the trailers. */
        default void headers(Http2Headers headers) {}

        default void data(byte[] bytes) throws ProbeFailure {}
    }

    /**
     * Sends the request.
     *
     * @param protocol the protocol name for error messages
     * @param body the request body; may be empty
     */
    Http2Call(ProbeStream stream, String protocol, Http2Headers headers, byte[] body) throws IOException {
        this.stream = stream;
        this.protocol = protocol;
        var streams = new Http2ChannelDuplexHandler() {};
        codec = new InlineCodec(
                Http2FrameCodecBuilder.forClient()
                        .initialSettings(Http2Settings.defaultSettings()
                                .pushEnabled(false)
                                .initialWindowSize(WINDOW)
                                .maxHeaderListSize(HEADERS_MAX))
                        .validateHeaders(false)
                        .build(),
                streams);
        request = streams.newStream();
        codec.send(new DefaultHttp2HeadersFrame(headers, body.length == 0).stream(request));
        if (body.length > 0) {
            codec.send(new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(body), true).stream(request));
        }
        stream.write(codec.takeOutbound());
        stream.beforeClose(this::goAway);
        stream.beforeClose(this::skipRest);
    }

    /** Returns true if the response is complete. */
    boolean hasEnded() {
        return ended;
    }

    /**
     * Waits for the next frame and passes it to the listener if it is part of the response.
     *
     * @throws ProbeFailure if the response cannot be completed
     */
    void read(Listener listener) throws IOException {
        switch (nextFrame()) {
            case Http2HeadersFrame frame -> {
                ended = frame.isEndStream();
                listener.headers(frame.headers());
            }
            case Http2DataFrame frame -> {
                ended = frame.isEndStream();
                listener.data(ByteBufUtil.getBytes(frame.content()));
            }
            case Http2ResetFrame reset -> {
                ended = true;
                boolean refused = reset.errorCode() == Http2Error.REFUSED_STREAM.code();
                throw new ProbeFailure(
                        refused ? Kind.NOT_PROCESSED : Kind.OTHER, "call reset with error " + reset.errorCode());
            }
            // Streams up to the last ID still complete (RFC 9113, 6.8).
            case Http2GoAwayFrame goAway -> {
                closeReason = "connection ended with error " + goAway.errorCode();
                if (goAway.lastStreamId() < request.id()) {
                    ended = true;
                    throw new ProbeFailure(Kind.NOT_PROCESSED, closeReason);
                }
            }
            default -> {
                // The codec handles settings, pings and windows.
            }
        }
    }

    private Object nextFrame() throws IOException {
        Optional<Object> frame = codec.next();
        while (frame.isEmpty()) {
            receive();
            frame = codec.next();
        }
        return frame.get();
    }

    private void receive() throws IOException {
        if (codec.error().isPresent()) {
            throw new ProbeFailure(
                    "not %s: %s".formatted(protocol, codec.error().get().getMessage()));
        }
        try {
            flush();
        } catch (IOException _) {
            // The member may have closed after a complete response. If not, the read fails.
        }
        int length = codec.isOpen() ? stream.read(buffer) : -1;
        if (length < 0) {
            throw new ProbeFailure(closeReason);
        }
        if (!started && WrongProtocol.isTls(buffer, length)) {
            throw new ProbeFailure(WrongProtocol.TLS);
        }
        if (!started && WrongProtocol.isHttp1(buffer, length)) {
            throw new ProbeFailure("responds with HTTP/1, not " + protocol);
        }
        started = true;
        codec.receive(buffer, length);
    }

    private void flush() throws IOException {
        byte[] bytes = codec.takeOutbound();
        if (bytes.length > 0) {
            stream.write(bytes);
        }
    }

    private void skipRest() throws IOException {
        while (!ended) {
            read(new Listener() {});
        }
    }

    private void goAway() throws IOException {
        if (codec.isOpen() && codec.error().isEmpty()) {
            if (!ended) {
                codec.send(new DefaultHttp2ResetFrame(Http2Error.CANCEL).stream(request));
            }
            codec.send(new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR));
        }
        flush();
    }
}
