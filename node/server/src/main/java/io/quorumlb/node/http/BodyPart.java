package io.quorumlb.node.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;

/** A piece of a request's body. */
final class BodyPart {
    private final byte[] bytes;
    private final boolean last;

    private BodyPart(byte[] bytes, boolean last) {
        this.bytes = bytes;
        this.last = last;
    }

    static BodyPart of(HttpContent content) {
        return new BodyPart(ByteBufUtil.getBytes(content.content()), content instanceof LastHttpContent);
    }

    /** Adds the bytes to a body of at most so many. */
    void addTo(ByteArrayOutputStream body, int bytesMax) {
        body.write(bytes, 0, Math.min(bytes.length, bytesMax - body.size()));
    }

    /** Returns true if none follows. */
    boolean last() {
        return last;
    }
}
