package io.quorumlb.linux.netlink;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Sends a query on a routing socket and collects the response (rtnetlink(7)). */
public final class NetlinkDump {
    private static final int ATTEMPTS_MAX = 5;

    private NetlinkDump() {}

    /** A socket on which one request can be sent repeatedly. */
    interface Exchange {
        void send() throws LinuxException;

        /** Returns the next datagram of the response. */
        MemorySegment receive() throws LinuxException;
    }

    /**
     * Returns the messages of the response, each with its header.
     *
     * @param request one dump request, or one acknowledged request for a single object
     * @throws LinuxException with EBUSY if concurrent changes interrupt every attempt
     */
    public static List<MemorySegment> read(String operation, NetlinkBatch request) throws LinuxException {
        return read(operation, request, Netlink.open());
    }

    /** Sends the request on a socket of another netlink family, and closes that socket. */
    public static List<MemorySegment> read(String operation, NetlinkBatch request, int socket) throws LinuxException {
        try {
            return query(operation, request, socket);
        } finally {
            Libc.close(socket);
        }
    }

    /** Sends the request on a socket that stays open. After an error, the socket may hold the rest of the response. */
    public static List<MemorySegment> query(String operation, NetlinkBatch request, int socket) throws LinuxException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(Netlink.RECEIVE_BYTES, 8);
            return read(operation, new Exchange() {
                @Override
                public void send() throws LinuxException {
                    Libc.send(socket, request.toDatagram(arena));
                }

                @Override
                public MemorySegment receive() throws LinuxException {
                    return MemorySegment.ofArray(
                            buffer.asSlice(0, Libc.recv(socket, buffer)).toArray(JAVA_BYTE));
                }
            });
        }
    }

    static List<MemorySegment> read(String operation, Exchange exchange) throws LinuxException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Optional<List<MemorySegment>> messages = attempt(operation, exchange);
            if (messages.isPresent()) {
                return messages.get();
            }
        }
        throw new LinuxException(operation, Errno.EBUSY);
    }

    /** Returns empty if the objects changed during the dump, so that even unchanged ones may be missing. */
    private static Optional<List<MemorySegment>> attempt(String operation, Exchange exchange) throws LinuxException {
        List<MemorySegment> found = new ArrayList<>();
        boolean interrupted = false;
        exchange.send();
        while (true) {
            for (MemorySegment message : NetlinkParser.messages(exchange.receive(), operation)) {
                int type = message.get(JAVA_SHORT_UNALIGNED, 4);
                interrupted |= (message.get(JAVA_SHORT_UNALIGNED, 6) & Netlink.NLM_F_DUMP_INTR) != 0;
                if (type != Netlink.NLMSG_DONE && type != Netlink.NLMSG_ERROR) {
                    found.add(message);
                    continue;
                }
                int error = message.byteSize() < Netlink.HEADER_BYTES + Integer.BYTES
                        ? 0
                        : -message.get(JAVA_INT_UNALIGNED, Netlink.HEADER_BYTES);
                if (error > 0) {
                    throw new LinuxException(operation, error);
                }
                return interrupted ? Optional.empty() : Optional.of(found);
            }
        }
    }
}
