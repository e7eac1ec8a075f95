package io.quorumlb.ovs.neighbour;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Poller;
import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.linux.socket.PacketSocket;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.EchoRequest;
import io.quorumlb.ovs.packet.RoutedEcho;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Sends one round of {@linkplain RoutedEcho echo requests through a router}, in the given order. Each has an identifier of
 * its own: a stateful firewall exempts an identifier from its rate limit after the first reply, which would favour the
 * targets that have replied.
 */
public final class RoutedEchoSender {
    /** Keeps a flood of replies from extending the timeout. */
    private static final int FRAMES_PER_READ_MAX = 4096;

    private final List<PacketSocket> sockets;
    private final Map<Integer, IpAddress> pending = new HashMap<>();
    private final List<IpAddress> replied = new ArrayList<>();

    private RoutedEchoSender(List<PacketSocket> sockets) {
        this.sockets = sockets;
    }

    /**
     * Returns the target of each request that got a reply in time. Blocks in native calls, so it must not run on a virtual
     * thread.
     *
     * @param introductions the frames to send first
     * @throws LinuxException after a local error
     */
    public static List<IpAddress> send(
            String interfaceName, List<AddressFrame> introductions, List<RoutedEcho> echoes, Duration timeout)
            throws LinuxException {
        int index = NetworkInterfaces.index(interfaceName);
        try (PacketSocket ipv4 = PacketSocket.open(index, EchoProbe.replies(IpFamily.IPV4));
                PacketSocket ipv6 = PacketSocket.open(index, EchoProbe.replies(IpFamily.IPV6))) {
            for (AddressFrame frame : introductions) {
                ipv4.send(frame.bytes());
            }
            var round = new RoutedEchoSender(List.of(ipv4, ipv6));
            int token = ThreadLocalRandom.current().nextInt();
            for (RoutedEcho echo : echoes) {
                token += 1 << Short.SIZE;
                round.pending.put(token, echo.target());
                (echo.target().family() == IpFamily.IPV4 ? ipv4 : ipv6).send(echo.bytes(token));
                round.read();
            }
            round.awaitReplies(timeout);
            return round.replied;
        }
    }

    /** The last read follows the deadline, so a pause of this process loses no reply. */
    private void awaitReplies(Duration timeout) throws LinuxException {
        long deadline = System.nanoTime() + timeout.toNanos();
        long left = timeout.toNanos();
        while (!pending.isEmpty() && left > 0) {
            Poller.await(sockets, Duration.ofNanos(left).plusMillis(1));
            left = deadline - System.nanoTime();
            read();
        }
    }

    private void read() throws LinuxException {
        for (PacketSocket socket : sockets) {
            for (int count = 0; count < FRAMES_PER_READ_MAX; count++) {
                Optional<byte[]> frame = socket.read();
                if (frame.isEmpty()) {
                    break;
                }
                EchoRequest.Reply.parse(frame.get())
                        .filter(reply -> pending.remove(reply.token(), reply.sender()))
                        .ifPresent(reply -> replied.add(reply.sender()));
            }
        }
    }
}
