package io.quorumlb.linux.conntrack;

/**
 * A conntrack entry for TCP or UDP.
 *
 * @param reply the tuple of the replies as they arrive, which differs from the reversed original after a translation
 * @param labelHigh bits 64-127 of the label
 * @param tcp the state of a TCP connection; {@link TcpState#UNKNOWN} for UDP, and in an event that omits it
 * @param secondsLeft the time until the entry expires
 */
public record ConntrackEntry(
        int zone,
        ConntrackTuple original,
        ConntrackTuple reply,
        int mark,
        long labelHigh,
        long labelLow,
        TcpState tcp,
        int secondsLeft) {
    /** The kernel's TCP states, reduced to what they say about the two ends. */
    public enum TcpState {
        UNKNOWN,
        HANDSHAKE,
        /** A handshake whose SYN-ACK has passed. Only Linux tells it from the states around it. */
        ANSWERED,
        ESTABLISHED,
        /** Only the end that opened the connection has sent a FIN. */
        ORIGINAL_CLOSED,
        /** Only the other end has sent a FIN. */
        REPLY_CLOSED,
        /** Both ends have sent a FIN, or one a reset. */
        CLOSED,
        /** The same, if the first FIN was that of the other end. Linux takes its repetition for the second one. */
        CLOSED_AFTER_REPLY;

        public boolean isClosed() {
            return this == CLOSED || this == CLOSED_AFTER_REPLY;
        }
    }

    /** Returns true if the entry changes an address or a port. */
    public boolean isTranslated() {
        return !reply.isReverseOf(original);
    }
}
