package io.quorumlb.ovs.connection;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;

/**
 * An entry of the connection table: a conntrack entry from a client to a VIP, without translation.
 *
 * <p>The mark holds the member ID and the flags. The label holds the listener ID (bits 0-15), the pool ID (16-31) and a
 * detail (32-63): the epoch of the handover. Copies also carry the upper half, which is unused.
 *
 * @param mark the conntrack mark
 * @param labelHigh bits 64-127 of the conntrack label
 * @param labelLow bits 0-63 of the conntrack label
 */
public record ConnectionEntry(
        Protocol protocol,
        IpAddress client,
        int clientPort,
        IpAddress vip,
        int vipPort,
        int mark,
        long labelHigh,
        long labelLow) {
    /** The width of the member ID in the mark. */
    public static final int MEMBER_BITS = 24;

    /** In the mark: the handshake is complete, or the entry is a UDP flow. */
    public static final int ESTABLISHED = 1 << 31;

    /** In the mark: the client has sent a FIN, or either end a reset. The entry expires soon unless it is held. */
    public static final int CLOSED = 1 << 30;

    /** In the mark: this switch has forwarded a packet of the connection since a peer last sent a copy of it. */
    public static final int CARRIED = 1 << 29;

    /** In the mark: this switch has counted the connection for its draining member. */
    public static final int COUNTED = 1 << 28;

    /** In the mark: the member sends nothing more, because it has sent a FIN or either end a reset. */
    public static final int FINISHED = 1 << 26;

    /** In the mark: the sweep has given the entry of a half-closed connection the timeout of an open one. */
    public static final int HELD = 1 << 25;

    /** The lowest label bit of the pool ID. */
    public static final int POOL_OFFSET = 16;

    /** The lowest label bit of the detail. */
    public static final int DETAIL_OFFSET = 32;

    /** The lowest label bit that a copy carries in its inner source address. */
    public static final int INNER_SOURCE_OFFSET = 64;

    /** The lowest label bit that a copy carries in its inner destination address. */
    public static final int INNER_DESTINATION_OFFSET = 112;

    /** Returns the form in which an entry of client affinity is copied: a UDP flow from the client to itself. */
    public static ConnectionEntry ofClient(int pool, IpAddress client, int member) {
        return new ConnectionEntry(Protocol.UDP, client, 0, client, 0, member, 0, (long) pool << POOL_OFFSET);
    }

    /** Returns true for a {@linkplain #ofClient client entry}. The flows drop packets to port 0. */
    public boolean isClient() {
        return vipPort == 0 && client.equals(vip);
    }

    public int member() {
        return mark & ((1 << MEMBER_BITS) - 1);
    }

    /** Returns true if the mark has the flag. */
    public boolean is(int flag) {
        return (mark & flag) != 0;
    }

    /** Returns true if both ends are known to have closed the connection. */
    public boolean hasEnded() {
        return is(CLOSED) && is(FINISHED);
    }

    /** Returns the part that holds the entry in a table of this many parts, a power of two. */
    public int part(int parts) {
        return part(clientPort, parts);
    }

    /** Returns the part that holds the entries with a client port. */
    public static int part(int clientPort, int parts) {
        return (clientPort >>> 1) & (parts - 1);
    }

    public int listener() {
        return (int) labelLow & 0xffff;
    }

    public int pool() {
        return (int) (labelLow >>> POOL_OFFSET) & 0xffff;
    }

    public int detail() {
        return (int) (labelLow >>> DETAIL_OFFSET);
    }
}
