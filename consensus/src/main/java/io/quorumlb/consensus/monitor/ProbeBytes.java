package io.quorumlb.consensus.monitor;

import io.quorumlb.net.SecretHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The payload or expected response of a probe: 0..1024 bytes. */
public final class ProbeBytes {
    /** The maximum length, which fits into one datagram on any path. */
    public static final int LENGTH_MAX = 1024;

    /** No bytes. */
    public static final ProbeBytes NONE = new ProbeBytes(new byte[0]);

    private final byte[] bytes;

    private ProbeBytes(byte[] bytes) {
        this.bytes = bytes;
    }

    public static ProbeBytes of(byte[] bytes) {
        if (bytes.length > LENGTH_MAX) {
            throw new IllegalArgumentException("%d bytes are outside 0..%d".formatted(bytes.length, LENGTH_MAX));
        }
        return new ProbeBytes(bytes.clone());
    }

    /** Returns a copy. */
    public byte[] copy() {
        return bytes.clone();
    }

    /** Returns the number of bytes. */
    public int length() {
        return bytes.length;
    }

    /**
     * Returns true if the first {@code length} bytes of the response contain this sequence. An empty sequence always
     * matches.
     */
    public boolean occurIn(byte[] response, int length) {
        for (int start = 0; start + bytes.length <= length; start++) {
            if (Arrays.equals(bytes, 0, bytes.length, response, start, start + bytes.length)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ProbeBytes that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Returns true if the bytes stand for a secret that a backup lacked. */
    boolean isOmitted() {
        return Arrays.equals(bytes, SecretHeaders.OMITTED.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns only the length, because the bytes may hold a secret. */
    @Override
    public String toString() {
        return bytes.length + " bytes";
    }
}
