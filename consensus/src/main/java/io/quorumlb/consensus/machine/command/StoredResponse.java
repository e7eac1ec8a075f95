package io.quorumlb.consensus.machine.command;

import java.util.Arrays;

/** The serialized API response to a write, kept for retries. The state machine does not interpret it. */
public final class StoredResponse {
    /** Size limit of one response in bytes. */
    public static final int BYTES_MAX = 64 << 10;

    private final byte[] bytes;

    /**
     * Copies the bytes.
     *
     * @throws IllegalArgumentException if there are more than {@value #BYTES_MAX}
     */
    public StoredResponse(byte[] bytes) {
        if (bytes.length > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "response has %d bytes, at most %d are allowed".formatted(bytes.length, BYTES_MAX));
        }
        this.bytes = bytes.clone();
    }

    /** Returns a copy of the bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    public int size() {
        return bytes.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StoredResponse that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return bytes.length + " bytes";
    }
}
