package io.quorumlb.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/** Sends a query on a routing socket and collects the response (rtnetlink(7)). */
final class NetlinkDump {
    private NetlinkDump() {}

    /**
     * Returns the messages of the response, each with its header.
     *
     * @param request one dump request, or one acknowledged request for a single object
     */
    static List<MemorySegment> read(String operation, NetlinkBatch request) throws LinuxException {
        List<MemorySegment> found = new ArrayList<>();
        int socket = Netlink.open();
        try (Arena arena = Arena.ofConfined()) {
            Libc.send(socket, request.toDatagram(arena));
            MemorySegment buffer = arena.allocate(Netlink.RECEIVE_BYTES, 8);
            while (true) {
                var response = MemorySegment.ofArray(
                        buffer.asSlice(0, Libc.recv(socket, buffer)).toArray(JAVA_BYTE));
                for (MemorySegment message : NetlinkParser.messages(response, operation)) {
                    int type = message.get(JAVA_SHORT_UNALIGNED, 4);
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
                    return found;
                }
            }
        } finally {
            Libc.close(socket);
        }
    }
}
