package io.quorumlb.ovs.neighbour;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Poller;
import io.quorumlb.linux.socket.PacketSocket;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.packet.EchoBurst;
import io.quorumlb.ovs.packet.EchoRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Sends rounds of {@linkplain EchoBurst echo bursts} on one interface. Its packet sockets stay open between rounds, and
 * receive only the replies with its identifier. Not thread-safe.
 */
public final class EchoSender implements AutoCloseable {
    private static final int SMALL = 0;
    private static final int SEQUENCE_MASK = 0xffff;

    /** Bounds a read if a host repeats its replies without end. */
    private static final int FRAMES_PER_READ_MAX = 4096;

    private final int identifier = ThreadLocalRandom.current().nextInt(1 << Short.SIZE);
    private final Map<IpFamily, PacketSocket> sockets = new EnumMap<>(IpFamily.class);

    /** The requests of the current round that await a reply, by token. Tokens continue from round to round. */
    private final Map<Integer, Request> pending = new HashMap<>();

    private int interfaceIndex;
    private int sequence;

    private record Request(Replies replies, int size, long sentAt) {}

    /** The replies to one burst so far. */
    private static final class Replies {
        private final EchoBurst burst;
        private int small;
        private int largest;
        private long slowestNanos;

        Replies(EchoBurst burst) {
            this.burst = burst;
        }

        void add(int size, long nanos) {
            small += size == SMALL ? 1 : 0;
            largest = Math.max(largest, size);
            slowestNanos = Math.max(slowestNanos, nanos);
        }

        EchoBurst.Result result() {
            return new EchoBurst.Result(burst, small, largest, Duration.ofNanos(slowestNanos));
        }
    }

    /**
     * Sends the bursts, and returns their results in the same order once all replies have arrived or the timeout has
     * passed. Blocks in native calls, so it must not run on a virtual thread.
     *
     * @param index the interface's current index
     * @param mtu the interface's MTU; larger requests are skipped
     * @param mac the interface's MAC address
     * @throws LinuxException after a local error; the next round opens new sockets
     */
    public List<EchoBurst.Result> send(int index, int mtu, MacAddress mac, List<EchoBurst> bursts, Duration timeout)
            throws LinuxException {
        if (index != interfaceIndex) {
            close();
            interfaceIndex = index;
        }
        pending.clear();
        List<Replies> round = new ArrayList<>();
        try {
            for (EchoBurst burst : bursts) {
                round.add(sendBurst(mac, mtu, burst));
                read();
            }
            awaitReplies(timeout);
        } catch (LinuxException failed) {
            close();
            throw failed;
        }
        return round.stream().map(Replies::result).toList();
    }

    private Replies sendBurst(MacAddress mac, int mtu, EchoBurst burst) throws LinuxException {
        var replies = new Replies(burst);
        for (int count = 0; count < burst.small(); count++) {
            sendRequest(mac, replies, SMALL);
        }
        for (int size : burst.sizes()) {
            if (size <= mtu) {
                sendRequest(mac, replies, size);
            }
        }
        return replies;
    }

    private void sendRequest(MacAddress mac, Replies replies, int size) throws LinuxException {
        EchoBurst burst = replies.burst;
        sequence = (sequence + 1) & SEQUENCE_MASK;
        int token = identifier << Short.SIZE | sequence;
        byte[] frame =
                new EchoRequest(burst.mac(), mac, burst.source(), burst.target(), token, burst.hopLimit()).bytes(size);
        PacketSocket socket = socket(burst.target().family());
        long sentAt = System.nanoTime();
        try {
            socket.send(frame);
            pending.put(token, new Request(replies, size, sentAt));
        } catch (LinuxException failed) {
            // The link has dropped the frame, as a veth does if its other end has a smaller MTU. That is a loss.
            if (failed.errno() != Errno.ENOBUFS) {
                throw failed;
            }
        }
    }

    private PacketSocket socket(IpFamily family) throws LinuxException {
        PacketSocket socket = sockets.get(family);
        if (socket == null) {
            socket = PacketSocket.open(interfaceIndex, EchoProbe.replies(family));
            sockets.put(family, socket);
            socket.acceptOnlyEchoes(identifier);
        }
        return socket;
    }

    /** The last read follows the deadline, so a pause of this process loses no reply. */
    private void awaitReplies(Duration timeout) throws LinuxException {
        long deadline = System.nanoTime() + timeout.toNanos();
        long left = timeout.toNanos();
        while (!pending.isEmpty() && left > 0) {
            Poller.await(List.copyOf(sockets.values()), Duration.ofNanos(left).plusMillis(1));
            left = deadline - System.nanoTime();
            read();
        }
    }

    private void read() throws LinuxException {
        for (PacketSocket socket : sockets.values()) {
            for (int count = 0; count < FRAMES_PER_READ_MAX; count++) {
                Optional<byte[]> frame = socket.read();
                if (frame.isEmpty()) {
                    break;
                }
                EchoRequest.Reply.parse(frame.get()).ifPresent(this::onReply);
            }
        }
    }

    /** The Ethernet source is not compared, because a virtual router replies from another MAC address. */
    private void onReply(EchoRequest.Reply reply) {
        Request request = pending.get(reply.token());
        if (request != null && request.replies().burst.target().equals(reply.sender())) {
            pending.remove(reply.token());
            request.replies().add(request.size(), System.nanoTime() - request.sentAt());
        }
    }

    /** Closes the sockets. A later round opens new ones. */
    @Override
    public void close() {
        sockets.values().forEach(InterfaceSockets::closeQuietly);
        sockets.clear();
    }
}
