package io.quorumlb.linux.conntrack;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.DatagramBatch;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkBatch;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Executes requests about single conntrack entries, many per system call. Not thread-safe. */
public final class ConntrackClient implements AutoCloseable {
    private static final String OPERATION = "request about a conntrack entry";

    /** Their responses fit the socket's default receive buffer. */
    private static final int REQUESTS_PER_DATAGRAM = 32;

    private final OwnedSocket socket;
    private final DatagramBatch responses = new DatagramBatch();

    /**
     * The response to one request.
     *
     * @param errno 0, ENOENT, EEXIST, or ENOMEM if the table is full
     * @param entry the result of a {@link ConntrackRequest.Get}
     */
    public record Response(int errno, Optional<ConntrackEntry> entry) {}

    /** Opens the socket. */
    public ConntrackClient(ConntrackSockets sockets) throws LinuxException {
        socket = new OwnedSocket(sockets, _ -> {});
    }

    /**
     * Executes the requests in order, and returns their responses.
     *
     * @throws LinuxException for any other error; some requests may have been executed, and the client must be closed
     */
    public List<Response> execute(List<? extends ConntrackRequest> requests) throws LinuxException {
        List<Response> results = new ArrayList<>(requests.size());
        while (results.size() < requests.size()) {
            int end = Math.min(requests.size(), results.size() + REQUESTS_PER_DATAGRAM);
            send(requests.subList(results.size(), end));
            // The kernel has executed the requests when send returns.
            int count = responses.receive(socket.descriptor());
            for (int index = 0; index < count && results.size() < end; index++) {
                results.add(response(requests.get(results.size()), responses.get(index)));
            }
            if (results.size() < end) {
                throw new LinuxException(OPERATION, Errno.EPROTO);
            }
        }
        return results;
    }

    private void send(List<? extends ConntrackRequest> requests) throws LinuxException {
        var batch = new NetlinkBatch();
        requests.forEach(new RequestEncoder(batch)::add);
        try (Arena arena = Arena.ofConfined()) {
            Libc.send(socket.descriptor(), batch.toDatagram(arena));
        }
    }

    private static Response response(ConntrackRequest request, ByteBuffer message) throws LinuxException {
        if (message.limit() < Netlink.HEADER_BYTES + Integer.BYTES) {
            throw new LinuxException(OPERATION, Errno.EPROTO);
        }
        if (message.getShort(Netlink.TYPE_AT) != Netlink.NLMSG_ERROR && request instanceof ConntrackRequest.Get get) {
            return new Response(0, EntryParser.parse(message, 0, message.limit(), get.zone()));
        }
        int errno = -message.getInt(Netlink.HEADER_BYTES);
        if (errno != 0 && errno != Errno.ENOENT && errno != Errno.EEXIST && errno != Errno.ENOMEM) {
            throw new LinuxException(OPERATION, errno);
        }
        return new Response(errno, Optional.empty());
    }

    @Override
    public void close() {
        socket.close();
    }
}
