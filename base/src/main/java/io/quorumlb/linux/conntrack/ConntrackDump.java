package io.quorumlb.linux.conntrack;

import static io.quorumlb.linux.netlink.WordOrder.HOST;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.conntrack.ConntrackRequest.Bits;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.WordOrder;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lists the TCP and UDP entries of a zone, a few at a time. The kernel keeps only a position, so the reader may pause for
 * any time. An entry that is created or deleted meanwhile may be missing. No system call delays packets for more than a
 * few milliseconds: see {@link DumpDividers}. Not thread-safe.
 */
public final class ConntrackDump implements AutoCloseable {
    private static final String OPERATION = "dump of conntrack entries";

    /** Linux sizes its datagrams by the reader's buffer, but takes at least a page or 8 KiB, whichever is less. */
    private static final int DATAGRAM_BYTES = "amd64".equals(System.getProperty("os.arch")) ? 4096 : 8192;

    private static final int DATAGRAMS_PER_BATCH = 12 * 4096 / DATAGRAM_BYTES;

    /** The phases follow each other in this order. */
    private enum Phase {
        CREATING_DIVIDERS,
        READING,
        DELETING_DIVIDERS,
        DONE
    }

    private final int zone;
    private final Bits mark;
    private final OwnedSocket socket;
    private final ConntrackClient client;
    private final DumpDividers dividers;
    private final MemorySegment buffer = Arena.ofAuto().allocate(DATAGRAM_BYTES, Long.BYTES);
    private final int[] datagram = new int[DATAGRAM_BYTES / Integer.BYTES];
    private Phase phase = Phase.CREATING_DIVIDERS;

    /**
     * Prepares the dump.
     *
     * @param mark the mark bits that an entry must have. The kernel skips the others at little cost
     * @throws LinuxException if the kernel rejects the request, for example without {@code CAP_NET_ADMIN}
     */
    public ConntrackDump(ConntrackSockets sockets, int zone, Bits mark) throws LinuxException {
        this.zone = zone;
        this.mark = mark;
        client = new ConntrackClient(sockets);
        OwnedSocket opened = null;
        try {
            opened = new OwnedSocket(sockets, _ -> {});
            dividers = new DumpDividers(client, opened.descriptor(), zone, (int) mark.value());
        } catch (LinuxException failed) {
            if (opened != null) {
                opened.close();
            }
            client.close();
            throw failed;
        }
        socket = opened;
    }

    /** Returns true once all entries have been returned. */
    public boolean isDone() {
        return phase == Phase.DONE;
    }

    /**
     * Returns the next entries, up to about 200, as they were during this call. There may be none before the end.
     *
     * @throws LinuxException if the kernel rejects a request
     */
    public List<ConntrackEntry> next() throws LinuxException {
        List<ConntrackEntry> entries = new ArrayList<>();
        if (phase == Phase.CREATING_DIVIDERS && dividers.createSome()) {
            start();
        }
        if (phase == Phase.READING) {
            // Each read makes Linux prepare the next datagram, so the first one has waited since the previous call.
            receive(entries);
            entries = readAgain(entries);
        }
        for (int count = 1; count < DATAGRAMS_PER_BATCH && phase == Phase.READING; count++) {
            receive(entries);
        }
        if (phase == Phase.DELETING_DIVIDERS && dividers.deleteSome()) {
            phase = Phase.DONE;
        }
        entries.removeIf(entry -> (entry.mark() & (int) mark.mask()) != (int) mark.value());
        return entries;
    }

    private void start() throws LinuxException {
        var request = new NetlinkBatch();
        if (dividers.lackRoom()) {
            new RequestEncoder(request).dumpAll();
        } else {
            new RequestEncoder(request).dump(zone, mark);
        }
        try (Arena arena = Arena.ofConfined()) {
            Libc.send(socket.descriptor(), request.toDatagram(arena));
        }
        phase = Phase.READING;
    }

    private void receive(List<ConntrackEntry> entries) throws LinuxException {
        int length = WordOrder.words(Libc.recv(socket.descriptor(), buffer));
        MemorySegment.copy(buffer, JAVA_INT, 0, datagram, 0, length);
        if (parse(datagram, length, zone, entries)) {
            phase = Phase.DELETING_DIVIDERS;
        }
    }

    private List<ConntrackEntry> readAgain(List<ConntrackEntry> entries) throws LinuxException {
        List<ConntrackRequest> lookups = new ArrayList<>();
        entries.forEach(entry -> lookups.add(new ConntrackRequest.Get(zone, entry.original())));
        List<ConntrackEntry> current = new ArrayList<>();
        client.execute(lookups).forEach(response -> response.entry().ifPresent(current::add));
        return current;
    }

    /** Adds the entries of a datagram of so many words, and returns true if it is the last one. */
    static boolean parse(int[] datagram, int size, int zone, List<ConntrackEntry> entries) throws LinuxException {
        Consumer<ConntrackEntry> add = entries::add;
        for (int at = 0; at + Netlink.HEADER_WORDS <= size; ) {
            int length = WordOrder.words(datagram[at]);
            if (length < Netlink.HEADER_WORDS || length > size - at) {
                throw new LinuxException(OPERATION, Errno.EPROTO);
            }
            int type = HOST.first(datagram[at + Netlink.TYPE_WORD]);
            if (type == Netlink.NLMSG_DONE || type == Netlink.NLMSG_ERROR) {
                int error = length == Netlink.HEADER_WORDS ? 0 : datagram[at + Netlink.HEADER_WORDS];
                if (error < 0) {
                    throw new LinuxException(OPERATION, -error);
                }
                return true;
            }
            EntryParser.parse(datagram, at, at + length, zone).ifPresent(add);
            at += length;
        }
        return false;
    }

    @Override
    public void close() {
        socket.close();
        try {
            while (phase != Phase.DONE) {
                phase = dividers.deleteSome() ? Phase.DONE : Phase.DELETING_DIVIDERS;
            }
        } catch (LinuxException _) {
            // The remaining dividers expire.
        }
        client.close();
    }
}
