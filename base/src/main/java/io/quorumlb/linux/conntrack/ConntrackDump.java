package io.quorumlb.linux.conntrack;

import static io.quorumlb.linux.netlink.ArrayOrder.HOST;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.conntrack.ConntrackRequest.Bits;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkBatch;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lists the TCP and UDP entries of a zone, a few at a time. The kernel keeps only a position, so the reader may pause for
 * any time. An entry that is created or deleted meanwhile may be missing. Not thread-safe.
 */
public final class ConntrackDump implements AutoCloseable {
    private static final String OPERATION = "dump of conntrack entries";

    private final int zone;
    private final OwnedSocket socket;
    private final MemorySegment buffer = Arena.ofAuto().allocate(Netlink.RECEIVE_BYTES, Long.BYTES);
    private final byte[] datagram = new byte[Netlink.RECEIVE_BYTES];
    private boolean done;

    /**
     * Starts the dump.
     *
     * @param mark the mark bits that an entry must have. The kernel skips the others at little cost
     */
    public ConntrackDump(ConntrackSockets sockets, int zone, Bits mark) throws LinuxException {
        this.zone = zone;
        var request = new NetlinkBatch();
        new RequestEncoder(request).dump(zone, mark);
        socket = new OwnedSocket(sockets, opened -> {
            try (Arena arena = Arena.ofConfined()) {
                Libc.send(opened, request.toDatagram(arena));
            }
        });
    }

    /** Returns true once all entries have been returned. */
    public boolean isDone() {
        return done;
    }

    /**
     * Returns the next entries, up to about 200. There may be none before the end.
     *
     * @throws LinuxException if the kernel rejects the request, for example without {@code CAP_NET_ADMIN}
     */
    public List<ConntrackEntry> next() throws LinuxException {
        List<ConntrackEntry> entries = new ArrayList<>();
        if (!done) {
            int length = Libc.recv(socket.descriptor(), buffer);
            MemorySegment.copy(buffer, JAVA_BYTE, 0, datagram, 0, length);
            done = parse(datagram, length, zone, entries);
        }
        return entries;
    }

    /** Adds the entries of a datagram, and returns true if it is the last one. */
    static boolean parse(byte[] datagram, int size, int zone, List<ConntrackEntry> entries) throws LinuxException {
        Consumer<ConntrackEntry> add = entries::add;
        for (int at = 0; at + Netlink.HEADER_BYTES <= size; ) {
            int length = HOST.getInt(datagram, at);
            if (length < Netlink.HEADER_BYTES || length > size - at) {
                throw new LinuxException(OPERATION, Errno.EPROTO);
            }
            int type = HOST.getUnsignedShort(datagram, at + Netlink.TYPE_AT);
            if (type == Netlink.NLMSG_DONE || type == Netlink.NLMSG_ERROR) {
                int error = length < Netlink.HEADER_BYTES + Integer.BYTES
                        ? 0
                        : HOST.getInt(datagram, at + Netlink.HEADER_BYTES);
                if (error < 0) {
                    throw new LinuxException(OPERATION, -error);
                }
                return true;
            }
            EntryParser.parse(datagram, at, at + length, zone).ifPresent(add);
            at += (int) Netlink.aligned(length);
        }
        return false;
    }

    @Override
    public void close() {
        socket.close();
    }
}
