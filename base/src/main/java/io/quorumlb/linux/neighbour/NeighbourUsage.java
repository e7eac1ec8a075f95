package io.quorumlb.linux.neighbour;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.NetlinkDump;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;

/**
 * The usage of an address family's neighbour table. All network namespaces share the table, and netlink shows these
 * values in each of them, although only the host's own has the sysctls.
 *
 * @param entries the entries of all namespaces
 * @param softLimit {@code gc_thresh2}, above which the kernel evicts entries that are older than five seconds
 * @param hardLimit {@code gc_thresh3}, above which it drops the packets for a further neighbour
 * @param overflows how often that has happened since boot
 */
public record NeighbourUsage(long entries, long softLimit, long hardLimit, long overflows) {
    // linux/rtnetlink.h and linux/neighbour.h
    private static final int RTM_GETROUTE = 26;
    private static final int RTM_GETNEIGH = 30;
    private static final int RTM_GETNEIGHTBL = 66;
    private static final int NDTMSG_BYTES = 4;
    private static final int NDTA_THRESH2 = 3;
    private static final int NDTA_THRESH3 = 4;
    private static final int NDTA_CONFIG = 5;
    private static final int NDTA_STATS = 7;
    private static final int ENTRIES_OFFSET = 4;
    private static final int TABLE_FULLS_OFFSET = 80;
    private static final int RTMSG_BYTES = 12;
    private static final int RTA_DST = 1;
    private static final int RTA_SRC = 2;
    private static final int RTA_OIF = 4;
    private static final int RTA_GATEWAY = 5;

    /** Returns the current usage; empty if the kernel lacks the family. */
    public static Optional<NeighbourUsage> read(IpFamily family) throws LinuxException {
        NetlinkBatch request = new NetlinkBatch()
                .message(RTM_GETNEIGHTBL, NetlinkBatch.NLM_F_DUMP)
                .bytes(family == IpFamily.IPV4 ? Netlink.AF_INET : Netlink.AF_INET6, 0, 0, 0);
        return NetlinkDump.read("listing neighbour tables", request).stream()
                .flatMap(message -> parse(message).stream())
                .findFirst();
    }

    /** Returns empty for the messages that follow the table's, one per interface. */
    private static Optional<NeighbourUsage> parse(MemorySegment message) {
        var table = NetlinkAttributes.of(message, NDTMSG_BYTES);
        MemorySegment config = table.nested(NDTA_CONFIG).content();
        MemorySegment statistics = table.nested(NDTA_STATS).content();
        if (config.byteSize() < ENTRIES_OFFSET + Integer.BYTES
                || statistics.byteSize() < TABLE_FULLS_OFFSET + Long.BYTES) {
            return Optional.empty();
        }
        return Optional.of(new NeighbourUsage(
                config.get(JAVA_INT_UNALIGNED, ENTRIES_OFFSET),
                table.number(NDTA_THRESH2),
                table.number(NDTA_THRESH3),
                statistics.get(JAVA_LONG_UNALIGNED, TABLE_FULLS_OFFSET)));
    }

    /**
     * Returns true if the table has an entry, resolved or not, for the next hop from a local address to a destination.
     *
     * @throws LinuxException if there is no route
     */
    public static boolean hasNextHop(IpAddress source, IpAddress destination) throws LinuxException {
        int family = Netlink.family(destination);
        int bits = Byte.SIZE * destination.bytes().length;
        List<MemorySegment> routes = NetlinkDump.read(
                "looking up the route to " + destination,
                new NetlinkBatch()
                        .message(RTM_GETROUTE, NetlinkBatch.NLM_F_ACK)
                        .bytes(family, bits, bits, 0)
                        .number(0)
                        .number(0)
                        .attribute(RTA_DST, destination.bytes())
                        .attribute(RTA_SRC, source.bytes()));
        if (routes.isEmpty()) {
            throw new LinuxException("looking up the route to " + destination, Errno.EPROTO);
        }
        var route = NetlinkAttributes.of(routes.getFirst(), RTMSG_BYTES);
        NetlinkBatch request = new NetlinkBatch()
                .message(RTM_GETNEIGH, NetlinkBatch.NLM_F_ACK)
                .bytes(family, 0, 0, 0)
                .number(route.number(RTA_OIF))
                .number(0)
                .attribute(
                        NeighbourMessages.NDA_DST,
                        route.find(RTA_GATEWAY).isPresent() ? route.bytes(RTA_GATEWAY) : destination.bytes());
        try {
            return !NetlinkDump.read("looking up the next hop to " + destination, request)
                    .isEmpty();
        } catch (LinuxException e) {
            if (e.errno() == Errno.ENOENT) {
                return false;
            }
            throw e;
        }
    }
}
