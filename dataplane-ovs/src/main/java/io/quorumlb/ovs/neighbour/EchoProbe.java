package io.quorumlb.ovs.neighbour;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Poller;
import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.linux.socket.PacketSocket;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.packet.EchoRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sends an echo request on a packet socket and waits for its reply. A packet socket receives the reply before the
 * host's firewall sees it, and needs neither a route nor a neighbour entry.
 */
public final class EchoProbe {
    /** Keeps a flood of replies from extending the timeout. */
    private static final int BATCH_MAX = 256;

    private EchoProbe() {}

    /**
     * Reports whether the reply arrives in time. Blocks in native calls, so it must not run on a virtual thread.
     *
     * @param result is called before the socket is closed, for which Linux takes tens of milliseconds
     * @throws LinuxException if the request cannot be sent
     */
    public static void send(String interfaceName, EchoRequest request, Duration timeout, Consumer<Boolean> result)
            throws LinuxException {
        PacketSocket.Kind replies = replies(request.target().family());
        try (PacketSocket socket = PacketSocket.open(NetworkInterfaces.index(interfaceName), replies)) {
            socket.send(request.bytes());
            long deadline = System.nanoTime() + timeout.toNanos();
            boolean replied = false;
            for (long left = timeout.toNanos(); left > 0 && !replied; left = deadline - System.nanoTime()) {
                Poller.await(List.of(socket), Duration.ofNanos(left).plusMillis(1));
                replied = hasReply(socket, request);
            }
            result.accept(replied);
        }
    }

    /** After a pause of this process, the reply may wait behind those to other requests. */
    private static boolean hasReply(PacketSocket socket, EchoRequest request) throws LinuxException {
        for (int read = 0; read < BATCH_MAX; read++) {
            Optional<byte[]> frame = socket.read();
            if (frame.isEmpty() || request.isAnsweredBy(frame.get())) {
                return frame.isPresent();
            }
        }
        return false;
    }

    static PacketSocket.Kind replies(IpFamily family) {
        return switch (family) {
            case IPV4 -> PacketSocket.Kind.ECHO_REPLY;
            case IPV6 -> PacketSocket.Kind.ECHO_REPLY_V6;
        };
    }
}
