package io.quorumlb.node.probe;

import java.io.IOException;

/** The byte stream of one connection to a member, bounded by the probe's deadline. */
interface ProbeStream {
    /** Writes the bytes. They must fit the empty send buffer of a new connection, so that the call cannot block. */
    void write(byte[] bytes) throws IOException;

    /**
     * Reads the available bytes, blocking until there is at least one.
     *
     * @param into the destination buffer
     * @return the number of bytes read; -1 if the member has closed the connection
     * @throws ProbeFailure if the deadline passes or the member sends too much in total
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
