package io.quorumlb.net;

import java.util.List;

/**
 * The requests that one listener sends to a single-primary pool.
 *
 * @param except the ranges within {@code ports} that narrower listeners send to other such pools
 */
public record Frontend(IpAddress vip, Protocol protocol, PortRange ports, List<PortRange> except) {
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /** The two flags in the first byte of a MAC address. */
    private static final long MULTICAST = 1L << 40;

    private static final long LOCAL = 1L << 41;

    public Frontend {
        except = List.copyOf(except);
    }

    /** Returns false if no request belongs to both. */
    public boolean overlaps(Frontend other) {
        return vip.equals(other.vip)
                && protocol == other.protocol
                && ports.overlaps(other.ports)
                && !leavesOut(other)
                && !other.leavesOut(this);
    }

    private boolean leavesOut(Frontend other) {
        return except.stream().anyMatch(range -> range.contains(other.ports));
    }

    /**
     * Returns the source MAC address that identifies these requests to one member at the lease gate. It is a hash of
     * both, so the flows of an earlier configuration cannot use a current grant.
     */
    public MacAddress tag(int memberId, IpAddress memberAddress) {
        String text = vip + " " + protocol.number() + " " + ports + " " + except + " " + memberId + " " + memberAddress;
        long hash = FNV_OFFSET;
        for (int at = 0; at < text.length(); at++) {
            hash = (hash ^ text.charAt(at)) * FNV_PRIME;
        }
        return new MacAddress(((hash >>> Short.SIZE) & ~MULTICAST) | LOCAL);
    }
}
