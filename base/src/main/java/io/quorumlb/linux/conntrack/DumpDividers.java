package io.quorumlb.linux.conntrack;

import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import io.quorumlb.linux.datapath.KernelConntrack;
import io.quorumlb.linux.netlink.DatagramBatch;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.net.Ipv6Address;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/**
 * Temporary entries that divide one dump into short system calls.
 *
 * <p>Linux scans its hash table with soft interrupts off until a datagram is full, and the packets on that CPU wait. If few
 * entries match, one call scans the whole table. Dividers match the dump's filter, and the hash spreads them evenly. They
 * therefore fill a datagram after a small part of the table, whatever else it holds. No packet matches them.
 */
final class DumpDividers {
    /** About 20 dividers fill a datagram, so one call passes about 20,000 empty buckets or 5,000 entries. */
    private static final int BUCKETS_PER_DIVIDER = 1024;

    private static final int ENTRIES_PER_DIVIDER = 256;

    /** Dividers must not make Linux evict entries. */
    private static final int USAGE_MAX_PERCENT = 95;

    private static final int REQUESTS_PER_STEP = 512;

    /** The IP protocol number for experiments (RFC 3692). */
    private static final int PROTOCOL = 253;

    /** The discard-only prefix 100::/64 (RFC 6666). */
    private static final long PREFIX = 0x0100L << 48;

    /** Removes the dividers of a process that was killed. */
    private static final int TIMEOUT_SECONDS = 600;

    private final ConntrackClient client;
    private final int zone;
    private final int mark;

    /** Keeps apart the dividers of concurrent dumps and of earlier processes. */
    private final Ipv6Address destination = new Ipv6Address(PREFIX, System.nanoTime());

    private final int needed;

    /** The dividers numbered below this may exist. Invariant: between 0 and {@link #needed}. */
    private int created;

    private boolean lackRoom;

    /**
     * Plans the dividers for the table's current size.
     *
     * @param socket a netfilter socket without a pending request
     */
    DumpDividers(ConntrackClient client, int socket, int zone, int mark) throws LinuxException {
        this.client = client;
        this.zone = zone;
        this.mark = mark;
        try (Arena arena = Arena.ofConfined()) {
            NetlinkAttributes statistics = statistics(socket, arena);
            long entries = Integer.toUnsignedLong(statistics.networkNumber(Ctnetlink.CTA_STATS_GLOBAL_ENTRIES));
            long limit = Integer.toUnsignedLong(statistics.networkNumber(Ctnetlink.CTA_STATS_GLOBAL_MAX_ENTRIES));
            needed = (int) (buckets(limit) / BUCKETS_PER_DIVIDER + entries / ENTRIES_PER_DIVIDER);
            lackRoom = limit > 0 && (entries + needed) * 100 > limit * USAGE_MAX_PERCENT;
        }
    }

    private static NetlinkAttributes statistics(int socket, Arena arena) throws LinuxException {
        var request = new NetlinkBatch().message(Ctnetlink.MSG_GET_STATS, 0).bytes(Netlink.AF_UNSPEC, 0, 0, 0);
        Libc.send(socket, request.toDatagram(arena));
        MemorySegment buffer = arena.allocate(DatagramBatch.DATAGRAM_BYTES, Long.BYTES);
        MemorySegment response = buffer.asSlice(0, Libc.recv(socket, buffer));
        if (buffer.get(JAVA_SHORT_UNALIGNED, Netlink.TYPE_AT) == Netlink.NLMSG_ERROR) {
            Netlink.checkAck("count of conntrack entries", response);
        }
        return NetlinkAttributes.of(response, Netlink.NFGENMSG_BYTES);
    }

    /** By default, Linux has one bucket for each entry of a full table. */
    private static long buckets(long limit) {
        try {
            return KernelConntrack.buckets();
        } catch (IOException _) {
            return limit;
        }
    }

    /** Creates some dividers. Returns true once all exist, or the table has no room for them. */
    boolean createSome() throws LinuxException {
        List<ConntrackRequest> requests = new ArrayList<>();
        while (!lackRoom && created < needed && requests.size() < REQUESTS_PER_STEP) {
            ConntrackTuple tuple = tuple(created++);
            requests.add(new ConntrackRequest.Create(
                    new ConntrackEntry(zone, tuple, tuple.reversed(), mark, 0, 0, TcpState.UNKNOWN, TIMEOUT_SECONDS)));
        }
        lackRoom |= client.execute(requests).stream().anyMatch(response -> response.errno() != 0);
        return lackRoom || created == needed;
    }

    /** Returns true if the table is too full for dividers. Its own entries then divide a dump without a filter. */
    boolean lackRoom() {
        return lackRoom;
    }

    /** Deletes some dividers. Returns true once none is left. */
    boolean deleteSome() throws LinuxException {
        List<ConntrackRequest> requests = new ArrayList<>();
        while (created > 0 && requests.size() < REQUESTS_PER_STEP) {
            requests.add(new ConntrackRequest.Delete(zone, tuple(--created)));
        }
        var _ = client.execute(requests);
        return created == 0;
    }

    private ConntrackTuple tuple(int number) {
        return new ConntrackTuple(new Ipv6Address(PREFIX, number), destination, PROTOCOL, 0, 0);
    }
}
