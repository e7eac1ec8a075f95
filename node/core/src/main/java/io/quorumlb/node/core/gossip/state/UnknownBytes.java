package io.quorumlb.node.core.gossip.state;

import java.util.Arrays;
import java.util.HexFormat;

/** Bytes that this version does not understand and relays unchanged. */
public final class UnknownBytes {
    /** No bytes. */
    public static final UnknownBytes NONE = new UnknownBytes(new byte[0]);

    private final byte[] bytes;

    private UnknownBytes(byte[] bytes) {
        this.bytes = bytes;
    }

    public static UnknownBytes of(byte[] bytes) {
        return bytes.length == 0 ? NONE : new UnknownBytes(bytes.clone());
    }

    /** Returns a copy. */
    public byte[] copy() {
        return bytes.clone();
    }

    /** Returns true if there are none. */
    public boolean isEmpty() {
        return bytes.length == 0;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof UnknownBytes that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return HexFormat.of().formatHex(bytes);
    }
}
