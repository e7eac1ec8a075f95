package io.quorumlb.linux.conntrack;

import static io.quorumlb.linux.netlink.WordOrder.HOST;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.DatagramBatch;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkBatch;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Executes requests about single conntrack entries, many per system call. Not thread-safe. */
public final class ConntrackClient implements AutoCloseable {
    private static final String OPERATION = "request about a conntrack entry";

    private static final int REQUESTS_PER_DATAGRAM = DatagramBatch.SIZE;

    /** Holds the responses to one datagram, for each of which Linux allocates up to 8 KiB before it trims them. */
    private static final int BUFFER_BYTES = REQUESTS_PER_DATAGRAM * (8 << 10);

    private static final Response DONE = new Response(0, Optional.empty());

    private final OwnedSocket socket;
    private final MemorySegment sendBuffer =
            Arena.ofAuto().allocate((long) REQUESTS_PER_DATAGRAM * RequestEncoder.REQUEST_BYTES_MAX, Long.BYTES);
    private final DatagramBatch responses = new DatagramBatch();
    private final int[] message = new int[DatagramBatch.DATAGRAM_WORDS];

    /**
     * The response to one request.
     *
     * @param errno 0, ENOENT, EEXIST, or ENOMEM if the table is full
     * @param entry the result of a {@link ConntrackRequest.Get}
     */
    public record Response(int errno, Optional<ConntrackEntry> entry) {}

    /** Opens the socket. */
    public ConntrackClient(ConntrackSockets sockets) throws LinuxException {
        socket = new OwnedSocket(sockets, opened -> Netlink.setReceiveBuffer(opened, BUFFER_BYTES));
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
            send(requests, results.size(), end);
            receive(requests, end, results);
        }
        return results;
    }

    private void send(List<? extends ConntrackRequest> requests, int first, int end) throws LinuxException {
        var batch = new NetlinkBatch((end - first) * RequestEncoder.REQUEST_BYTES_TYPICAL);
        var encoder = new RequestEncoder(batch);
        for (int index = first; index < end; index++) {
            encoder.add(requests.get(index));
        }
        Libc.send(socket.descriptor(), batch.copyTo(sendBuffer));
    }

    /**
     * Adds the results of the requests that were just sent. The kernel has executed them when the send returns, so a write
     * without a response has succeeded. A response that found no room would make the receive fail with ENOBUFS.
     */
    private void receive(List<? extends ConntrackRequest> requests, int end, List<Response> results)
            throws LinuxException {
        int first = results.size();
        int count = responses.receive(socket.descriptor());
        for (int datagram = 0; datagram < count; datagram++) {
            int length = responses.copy(datagram, message);
            int index = first + message[Netlink.SEQUENCE_WORD] - 1;
            if (length <= Netlink.HEADER_WORDS || index < results.size() || index >= end) {
                throw new LinuxException(OPERATION, Errno.EPROTO);
            }
            addSilent(requests, index, results);
            results.add(response(requests.get(index), length));
        }
        addSilent(requests, end, results);
    }

    private static void addSilent(List<? extends ConntrackRequest> requests, int end, List<Response> results)
            throws LinuxException {
        while (results.size() < end) {
            if (requests.get(results.size()) instanceof ConntrackRequest.Get) {
                throw new LinuxException(OPERATION, Errno.EPROTO);
            }
            results.add(DONE);
        }
    }

    private Response response(ConntrackRequest request, int length) throws LinuxException {
        if (HOST.first(message[Netlink.TYPE_WORD]) != Netlink.NLMSG_ERROR
                && request instanceof ConntrackRequest.Get get) {
            return new Response(0, EntryParser.parse(message, 0, length, get.zone()));
        }
        int errno = -message[Netlink.HEADER_WORDS];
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
