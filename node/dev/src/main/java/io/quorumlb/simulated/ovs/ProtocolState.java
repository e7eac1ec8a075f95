package io.quorumlb.simulated.ovs;

import java.time.Duration;

/**
 * The protocol state of one conntrack entry, which selects its timeout. The transitions are those of the userspace
 * datapath ({@code conntrack-tcp.c} and {@code conntrack-other.c}) with the sequence check turned off.
 */
abstract sealed class ProtocolState {
    static final int FIN = 0x01;
    static final int SYN = 0x02;
    static final int RST = 0x04;
    static final int PSH = 0x08;
    static final int ACK = 0x10;

    /** The effect of a packet on an existing entry. */
    enum Update {
        /** The packet belongs to the connection. */
        ESTABLISHED,
        /** The packet belongs to the connection, which has not seen a response. */
        STILL_NEW,
        /** The packet starts another connection with the same tuple. */
        REOPENED,
        /** The packet is malformed, and the entry is unchanged. */
        INVALID
    }

    abstract Update update(int flags, boolean reply);

    /** Returns the lifetime of the entry from its last packet on. */
    abstract Duration timeout();

    /** UDP and every other protocol without connections. */
    static final class Datagrams extends ProtocolState {
        private boolean answered;

        @Override
        Update update(int flags, boolean reply) {
            answered |= reply;
            return answered ? Update.ESTABLISHED : Update.STILL_NEW;
        }

        @Override
        Duration timeout() {
            return Duration.ofSeconds(answered ? 30 : 60);
        }
    }

    /** TCP, with one state for each end. */
    static final class Tcp extends ProtocolState {
        private enum End {
            SILENT,
            SYN_SENT,
            ESTABLISHED,
            FIN_SENT,
            CLOSED;

            boolean atLeast(End other) {
                return compareTo(other) >= 0;
            }
        }

        private End originator = End.SYN_SENT;
        private End responder = End.SILENT;

        /** Returns true if a packet with the flags may create an entry. */
        static boolean opens(int flags) {
            return isValid(flags) && (flags & (SYN | ACK)) != (SYN | ACK);
        }

        private static boolean isValid(int flags) {
            boolean consistent = (flags & SYN) != 0 ? (flags & (RST | FIN)) == 0 : (flags & (ACK | RST)) != 0;
            return consistent && ((flags & ACK) != 0 || (flags & (FIN | PSH)) == 0);
        }

        @Override
        Update update(int flags, boolean reply) {
            if (!isValid(flags)) {
                return Update.INVALID;
            }
            End sender = reply ? responder : originator;
            End receiver = reply ? originator : responder;
            boolean syn = (flags & (SYN | ACK)) == SYN;
            if (syn && both(End.CLOSED)) {
                return Update.REOPENED;
            }
            Update update = syn && !sender.atLeast(End.ESTABLISHED) ? Update.STILL_NEW : Update.ESTABLISHED;
            if (sender == End.SILENT) {
                sender = End.SYN_SENT;
            }
            if ((flags & FIN) != 0 && !sender.atLeast(End.FIN_SENT)) {
                sender = End.FIN_SENT;
            }
            if ((flags & ACK) != 0 && receiver == End.SYN_SENT) {
                receiver = End.ESTABLISHED;
            } else if ((flags & ACK) != 0 && receiver == End.FIN_SENT) {
                receiver = End.CLOSED;
            }
            if ((flags & RST) != 0) {
                sender = End.CLOSED;
                receiver = End.CLOSED;
            }
            originator = reply ? receiver : sender;
            responder = reply ? sender : receiver;
            return update;
        }

        private boolean both(End least) {
            return originator.atLeast(least) && responder.atLeast(least);
        }

        @Override
        Duration timeout() {
            if (both(End.CLOSED) || !both(End.ESTABLISHED)) {
                return Duration.ofSeconds(30);
            }
            if (both(End.FIN_SENT)) {
                return Duration.ofSeconds(45);
            }
            boolean halfClosed = originator.atLeast(End.FIN_SENT) || responder.atLeast(End.FIN_SENT);
            return halfClosed ? Duration.ofMinutes(15) : Duration.ofDays(1);
        }
    }
}
