package io.quorumlb.node.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;

/** A chunk of a request body. */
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

    /** Appends the bytes to a body, up to its size limit. */
    void addTo(ByteArrayOutputStream body, int bytesMax) {
        body.write(bytes, 0, Math.min(bytes.length, bytesMax - body.size()));
    }

    /** Returns true if this is the last chunk. */
    boolean last() {
        return last;
    }
}
