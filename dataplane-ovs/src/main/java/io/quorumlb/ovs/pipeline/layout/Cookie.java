package io.quorumlb.ovs.pipeline.layout;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.flow.PoolFlows;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The layout of our cookies: owner (16 bits), kind (8), pool (16, 0 for none), object (24: slot, member, listener or
 * VIP).
 */
public final class Cookie {
    /** The owner bits of all our flows. */
    public static final long OWNER = 0x5155L << 48;

    /** The bits that hold the owner. */
    public static final long OWNER_MASK = 0xffffL << 48;

    /** The bits that hold the owner and the pool. */
    public static final long POOL_MASK = OWNER_MASK | 0xffffL << 24;

    /** The bits that hold the object. */
    public static final long OBJECT_MASK = 0xff_ffffL;

    /** Number of consecutive pool IDs in a block, which one cookie filter can dump. */
    public static final int POOL_BLOCK = 32;

    /** The bits that hold the owner and the block of pools. */
    public static final long BLOCK_MASK = POOL_MASK & ~((POOL_BLOCK - 1L) << 24);

    /** The high bits of all our group IDs; the low bits are a pool ID. */
    public static final int GROUP_OWNER = (int) (OWNER >>> 32);

    /** The bits of a group ID that hold the owner. */
    public static final int GROUP_OWNER_MASK = (int) (OWNER_MASK >>> 32);

    private static final int OBJECT_BITS = PoolFlows.COOKIE_SHIFT;
    private static final int POOL_BITS = 16;
    private static final int OBJECT_MAX = (1 << OBJECT_BITS) - 1;
    private static final int POOL_MAX = (1 << POOL_BITS) - 1;

    /** The purpose of a flow. */
    public enum Kind {
        /** Ingress, including the ARP and neighbour discovery responders. */
        INGRESS(0x00),
        /** Listener and slot function. Object: listener ID. */
        LISTENER(0x01),
        /** A slot. Object: slot. */
        SLOT(0x02),
        /** Address translation to a member. Object: member ID. */
        MEMBER(0x03),
        /** Address translation of a member's replies. Object: member ID. */
        UN_DNAT(0x04),
        /** TTL, MAC addresses, output. Object: member ID; 0 for shared flows. */
        EGRESS(0x05),
        /** The echo responder. */
        ECHO(0x06),
        /** A counted drop: fragments. */
        FRAGMENT(0x07),
        /** A counted drop: the pool has no owner for the slot. */
        FAIL_CLOSE(0x08),
        /** A table miss. Object: table. */
        MISS(0x0d),
        /** Reports the slot of a probe packet to the controller. */
        FINGERPRINT(0x0e),
        /** The generation marker. */
        MARKER(0x0f),
        /** A counted drop: no listener on the VIP matches. */
        UNKNOWN_PORT(0x10),
        /** A counted drop: the packet lacks the ports of its protocol. */
        MALFORMED(0x11),
        /** A counted drop: the TTL has expired. Object: table. */
        TTL(0x12),
        /**
         * A counted drop: the MAC address of the member or the router is unresolved. Object: member ID; 0 for the
         * router.
         */
        NO_MAC(0x13),
        /** A counted drop: addressed neither to this node nor to a VIP. */
        NOT_OURS(0x14),
        /** A counted drop: ICMP to a VIP that is not an echo request. */
        ICMP(0x15),
        /** An ICMP error, which the controller forwards to the member or client that sent the quoted packet. */
        ICMP_ERROR(0x16),
        /**
         * Keeps a connection on its member while slots move. Object: member ID in the flows that count a member's
         * connections; otherwise 0.
         */
        HANDOVER(0x17),
        /** A slot in the fail-open table. Object: slot. */
        FAIL_OPEN(0x18),
        /** A counted drop with a reset or ICMP error to the client: the pool is empty. */
        REJECT(0x19),
        /** A neighbour solicitation, which the controller responds to. */
        SOLICITATION(0x1a),
        /** Evaluates another node's claim to a VIP. */
        CLAIM(0x20),
        /**
         * A counted drop: a request for a VIP that this node has yielded to a higher ownership revision. Object: a hash
         * of the VIP and the ownership revision.
         */
        YIELD(0x21),
        /** Tracks and translates a source NAT connection. Object: member ID; 0 for shared flows. */
        SOURCE_NAT(0x28),
        /** A counted drop: source NAT found no free port. Object: member ID; 0 without a source address. */
        NO_SOURCE_PORT(0x29),
        /** A counted drop: the conntrack zone of source NAT is full. */
        CONNTRACK_FULL(0x2a),
        /** A counted drop: the packet belongs to no tracked connection and cannot open one. The controller may get it. */
        NO_CONNECTION(0x2b),
        /** A packet of a connection whose member is down or deleted; the controller deletes its entries. */
        RELEASE(0x2c),
        /** Relays a reply to the node whose source address it is for. */
        PEER(0x2d),
        /** A translated ICMPv6 error, which the controller repairs. Object: the table at which the packet continues. */
        ICMP_REPAIR(0x2e),
        /** Reports a source NAT connection to the controller. Object: table. */
        REPORT(0x2f),
        /** Routes a reply that a member of a direct pool sends from the VIP. */
        DIRECT_REPLY(0x30),
        /** Carries a probe of a VIP at a member's MAC address, or its reply. */
        PROBE(0x31),
        /** An ICMP error about such a probe, which the controller passes to the host. */
        PROBE_ERROR(0x32),
        /** Limits a listener's new connections. The meter counts the drops. Object: listener ID. */
        CONNECTION_RATE(0x33),
        /** A counted drop with a reset or ICMP error: a nat pool cannot serve a client in a segment. */
        NAT_NEIGHBOUR(0x34),
        /** A counted drop: the slot function needs a packet mark, and the packet has none. */
        NO_MARK(0x35),
        /**
         * Carries a first packet to or from the limit on its client's connection rate. Object: listener ID; 0 for
         * shared flows.
         */
        CLIENT_RATE(0x36),
        /** A counted drop: the client has exceeded its connection rate. Object: listener ID. */
        CLIENT_OVER_RATE(0x37),
        /** Looks up or changes the connection table. Object: listener ID; 0 for other flows. */
        CONNECTION(0x38),
        /** Sends a copy of a connection, or accepts one from a peer. */
        COPY(0x39),
        /** A counted drop: the packet has no entry while the connection table is being filled. */
        FILLING(0x3a),
        /**
         * A slot that exists only in a handover: it has no owner, or lies beyond the pool's slot count. Object: slot.
         */
        HANDOVER_SLOT(0x3b),
        /** Writes or looks up the reply entries of a shared member port. Object: member ID; 0 for shared flows. */
        SHARED_PORT(0x48),
        /** An ICMP error that the controller has had looked up in the connection table. */
        ERROR_MEMBER(0x49),
        /** Looks up, records or copies a client's member. */
        AFFINITY(0x4c),
        /**
         * A client entry, which the switch has learned. Object: pool ID and shard, or 0xff for a lease; the pool bits
         * are 0.
         */
        CLIENT(0x4d),
        /** Applies a listener's allow and deny lists. Object: listener ID; 0 for the shared flow. */
        SOURCE_FILTER(0x50),
        /** Looks a source address up in a prefix list. Object: prefix list ID. */
        PREFIX(0x51),
        /** A counted drop: the client is in the deny list. Object: listener ID. */
        DENIED(0x52),
        /** A counted drop: the client is not in the allow list. Object: listener ID. */
        NOT_ALLOWED(0x53),
        /** Sends a fragment to the controller for reassembly. Object: meter ID. */
        REASSEMBLE(0x54),
        /** Returns a reassembled packet to the controller before it leaves the switch. Object: table. */
        REFRAGMENT(0x55),
        /** A counted drop: the controller could not reassemble a datagram. */
        REASSEMBLY_FAILED(0x56),
        /** The meter of a group of clients. */
        CLIENT_LIMIT(0x58),
        /**
         * Carries a packet into or out of a tunnel. Object: member ID in the flow for its outer packets; otherwise 0.
         */
        TUNNEL(0x60),
        /** A counted drop that the controller reports or fragments: the packet is too big for its tunnel. */
        TOO_BIG(0x61),
        /** A counted drop: the node lacks the tunnel's port or source address. Object: member ID. */
        NO_TUNNEL(0x62),
        /** A counted drop: overflow that the VIP does not accept from its sender, or that would overflow again. */
        OVERFLOW(0x63),
        /** Sends a request for a primary to the lease gate. Object: member ID. */
        LEASE(0x68),
        /** A counted drop: the node has no lease for the primary. Object: member ID. */
        NO_LEASE(0x69),
        /**
         * Marks the packets of a listener whose source ports run short. Object: listener ID, and above it the kind of
         * reuse.
         */
        PORT_REUSE(0x78),
        /** Shows a path check to the controller. Object: 0 for a response, 1 for a sent SYN, 2 for a lookup. */
        PATH_CHECK(0x79);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        /** Returns the 8 bits in the cookie. */
        public int code() {
            return code;
        }
    }

    private Cookie() {}

    /**
     * Returns a cookie.
     *
     * @param kind purpose of the flow
     * @param pool pool ID, 0..65535, 0 for none
     * @param object slot, member or listener ID, 0..16777215
     */
    public static long of(Kind kind, int pool, int object) {
        if (pool < 0 || pool > POOL_MAX || object < 0 || object > OBJECT_MAX) {
            throw new IllegalArgumentException("cookie of pool %d, object %d: outside 0..%d or 0..%d"
                    .formatted(pool, object, POOL_MAX, OBJECT_MAX));
        }
        return OWNER | ((long) kind.code << (POOL_BITS + OBJECT_BITS)) | ((long) pool << OBJECT_BITS) | object;
    }

    /**
     * Returns the bits that a pool's cookies have under {@link #POOL_MASK}.
     *
     * @param pool pool ID, 1..65535
     */
    public static long ofPool(int pool) {
        return OWNER | (long) pool << OBJECT_BITS;
    }

    /**
     * Returns the cookie of a VIP's flow. A cookie with neither pool nor object gets the last 24 bits of the address as
     * its object. VIPs that end alike share their cookies, which is harmless: only dumps select by them.
     */
    public static long ofVip(long cookie, IpAddress vip) {
        if (pool(cookie) != 0 || object(cookie) != 0) {
            return cookie;
        }
        byte[] bytes = vip.bytes();
        return cookie | (ByteBuffer.wrap(bytes).getInt(bytes.length - Integer.BYTES) & OBJECT_MAX);
    }

    /** Returns true if the cookie has the given kind. */
    public static boolean isKind(long cookie, Kind kind) {
        return (int) (cookie >>> (POOL_BITS + OBJECT_BITS) & 0xff) == kind.code;
    }

    /** Returns the kind of a cookie; empty if this version does not know it. */
    public static Optional<Kind> kind(long cookie) {
        for (Kind kind : Kind.values()) {
            if (isKind(cookie, kind)) {
                return Optional.of(kind);
            }
        }
        return Optional.empty();
    }

    /** Returns the pool ID in a cookie, 0 for none. */
    public static int pool(long cookie) {
        return PoolFlows.poolOf(cookie);
    }

    /** Returns the slot, member or listener ID in a cookie. */
    public static int object(long cookie) {
        return (int) cookie & OBJECT_MAX;
    }
}
