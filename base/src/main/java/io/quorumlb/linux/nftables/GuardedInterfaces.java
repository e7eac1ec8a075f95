package io.quorumlb.linux.nftables;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Lists the interfaces whose packets nftables drops at the ingress hook, before the kernel's network stack sees them.
 */
public final class GuardedInterfaces {
    private static final int NFPROTO_NETDEV = 5;
    private static final int ATTEMPTS_MAX = 3;

    private GuardedInterfaces() {}

    /**
     * Returns all interfaces in this network namespace that have an ingress chain with policy drop. The chain's rules
     * are not inspected.
     *
     * @throws LinuxException if the kernel rejects the request, for example without {@code CAP_NET_ADMIN}, or
     *     concurrent changes interrupt three dumps in a row
     */
    public static SortedSet<String> read() throws LinuxException {
        for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
            SortedSet<String> found = new TreeSet<>();
            if (dump(found)) {
                return Collections.unmodifiableSortedSet(found);
            }
        }
        throw new LinuxException("dump of chains", Errno.EBUSY);
    }

    /**
     * Adds the guarded interfaces to the set. Returns false if the chains changed during the dump, so that some may be
     * missing.
     */
    private static boolean dump(SortedSet<String> found) throws LinuxException {
        int socket = Netlink.openNetfilter();
        try (Arena arena = Arena.ofConfined()) {
            Libc.send(socket, ChainMessages.dumpRequest(arena, NFPROTO_NETDEV));
            MemorySegment buffer = arena.allocate(Netlink.RECEIVE_BYTES, 8);
            boolean consistent = true;
            while (true) {
                ChainMessages messages = ChainMessages.parse(buffer.asSlice(0, Libc.recv(socket, buffer)));
                found.addAll(messages.guarded());
                consistent &= messages.consistent();
                if (messages.last()) {
                    return consistent;
                }
            }
        } finally {
            Libc.close(socket);
        }
    }
}
