package io.quorumlb.linux.neighbour;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Dumps the kernel's neighbour table and replaces single entries (rtnetlink(7)). */
public final class NeighbourTable {
    private static final int ATTEMPTS_MAX = 3;

    private NeighbourTable() {}

    /**
     * Returns all neighbours in this network namespace that have an Ethernet address, usable or not.
     *
     * @throws LinuxException if the kernel rejects the dump or does not respond within a second, or concurrent changes
     *     interrupt three dumps in a row
     */
    public static List<KernelNeighbour> read() throws LinuxException {
        for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
            Optional<List<KernelNeighbour>> entries = dump();
            if (entries.isPresent()) {
                return entries.get();
            }
        }
        throw new LinuxException("dump of neighbours", Errno.EBUSY);
    }

    /**
     * Creates or replaces the entry for an address.
     *
     * @throws LinuxException if the kernel rejects the request, for example without {@code CAP_NET_ADMIN}
     */
    public static void replace(KernelNeighbour entry) throws LinuxException {
        int socket = Netlink.open();
        try (Arena arena = Arena.ofConfined()) {
            Libc.send(socket, NeighbourMessages.replaceRequest(arena, entry));
            MemorySegment buffer = arena.allocate(Netlink.RECEIVE_BYTES, 8);
            boolean acknowledged = false;
            while (!acknowledged) {
                acknowledged = NeighbourMessages.parse(buffer.asSlice(0, Libc.recv(socket, buffer)))
                        .last();
            }
        } finally {
            Libc.close(socket);
        }
    }

    /** Returns the dump, or empty if the table changed during it and entries may be missing. */
    private static Optional<List<KernelNeighbour>> dump() throws LinuxException {
        int socket = Netlink.open();
        try (Arena arena = Arena.ofConfined()) {
            Libc.send(socket, NeighbourMessages.dumpRequest(arena));
            MemorySegment buffer = arena.allocate(Netlink.RECEIVE_BYTES, 8);
            List<KernelNeighbour> found = new ArrayList<>();
            boolean consistent = true;
            while (true) {
                NeighbourMessages messages = NeighbourMessages.parse(buffer.asSlice(0, Libc.recv(socket, buffer)));
                found.addAll(messages.neighbours());
                consistent &= messages.consistent();
                if (messages.last()) {
                    return consistent ? Optional.of(List.copyOf(found)) : Optional.empty();
                }
            }
        } finally {
            Libc.close(socket);
        }
    }
}
