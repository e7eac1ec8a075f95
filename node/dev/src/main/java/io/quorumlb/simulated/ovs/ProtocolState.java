package io.quorumlb.simulated.ovs;

import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import java.time.Duration;
import java.util.Map;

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

    /**
     * Returns the lifetime of the entry from its last packet on.
     *
     * @param policy the zone's {@code CT_Timeout_Policy}, in seconds
     */
    abstract Duration timeout(Map<String, Integer> policy);

    /** Returns the state that a listing shows. */
    abstract TcpState listed();

    /** UDP and every other protocol without connections. */
    static final class Datagrams extends ProtocolState {
        private boolean answered;

        @Override
        Update update(int flags, boolean reply) {
            answered |= reply;
            return answered ? Update.ESTABLISHED : Update.STILL_NEW;
        }

        @Override
        Duration timeout(Map<String, Integer> policy) {
            return Duration.ofSeconds(
                    answered ? policy.getOrDefault("udp_multiple", 30) : policy.getOrDefault("udp_single", 60));
        }

        @Override
        TcpState listed() {
            return TcpState.UNKNOWN;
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
        Duration timeout(Map<String, Integer> policy) {
            return Duration.ofSeconds(seconds(policy));
        }

        private int seconds(Map<String, Integer> policy) {
            if (!both(End.ESTABLISHED)) {
                return 30;
            }
            if (both(End.CLOSED)) {
                return policy.getOrDefault("tcp_close", 30);
            }
            if (both(End.FIN_SENT)) {
                return policy.getOrDefault("tcp_time_wait", 45);
            }
            return either(End.FIN_SENT)
                    ? policy.getOrDefault("tcp_fin_wait", 900)
                    : policy.getOrDefault("tcp_established", 86_400);
        }

        private boolean either(End least) {
            return originator.atLeast(least) || responder.atLeast(least);
        }

        @Override
        TcpState listed() {
            if (either(End.CLOSED) && both(End.FIN_SENT)) {
                return TcpState.CLOSED;
            }
            return either(End.ESTABLISHED) ? TcpState.ESTABLISHED : TcpState.HANDSHAKE;
        }
    }
}
