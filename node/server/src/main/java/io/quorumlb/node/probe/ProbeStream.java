package io.quorumlb.node.probe;

import java.io.IOException;

/** The bytes of one connection to a member, until the probe's deadline. */
interface ProbeStream {
    /** Sends the bytes; few enough for the empty send buffer of a new connection, so that it cannot block. */
    void write(byte[] bytes) throws IOException;

    /**
     * Reads what has come, blocking until there is something.
     *
     * @param into gets the bytes
     * @return how many, at least 1; -1 if the member has closed
     * @throws ProbeFailure if nothing came in time, or too much altogether
     */
    int read(byte[] into) throws IOException;

    /** Registers steps that run after the probe's result is reported. A stream that is never closed ignores them. */
    default void beforeClose(ProtocolShutdown shutdown) {}

    /** Discards input until the member closes. */
    default void drain() throws IOException {
        byte[] ignored = new byte[8 * 1024];
        while (read(ignored) >= 0) {
            // Unread input would turn the close into a reset.
        }
    }
}
