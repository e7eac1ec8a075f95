package io.quorumlb.ovs.neighbour;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Poller;
import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.linux.socket.PacketSocket;
import io.quorumlb.ovs.packet.BouncedSegment;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.packet.TransportFrame;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Finds out whether a firewall between this host and another one on its link drops TCP segments outside the window that it
 * has seen. Such a firewall stalls a connection once some of its packets take another path.
 *
 * <p>The probe opens a connection, and sends {@link BouncedSegment}s outside and inside its window. They bypass the
 * firewalls of both hosts, as the switch's traffic does.
 */
public final class WindowCheckProbe {
    /** Beyond every window, and still ahead in sequence space. */
    private static final int FAR_AHEAD = 0x5000_0000;

    /** A single lost packet, or the other host's limit on ICMP errors, cannot imitate a firewall twice. */
    private static final int ROUNDS = 2;

    public enum Result {
        /** A segment outside the window arrived. */
        PASSED,
        /** Only the segments inside the window arrived. */
        DROPPED,
        /** The other host did not report enough segments. */
        UNKNOWN
    }

    private WindowCheckProbe() {}

    /**
     * Runs the probe. It blocks in system calls.
     *
     * @param peer an IPv4 address on the interface's link, and a port that accepts connections
     * @param timeout the time to wait for the connection, and for each response
     * @throws IOException if the connection or the packet socket cannot be opened
     */
    public static Result run(String interfaceName, InetSocketAddress peer, Duration timeout) throws IOException {
        try (var frames = PacketSocket.open(NetworkInterfaces.index(interfaceName), PacketSocket.Kind.WINDOW_PROBE);
                var connection = new Socket()) {
            connection.connect(peer, (int) timeout.toMillis());
            int port = connection.getLocalPort();
            // The packet socket gets a frame before TCP does.
            for (Optional<byte[]> frame = frames.read(); frame.isPresent(); frame = frames.read()) {
                Optional<TransportFrame> synAck = TransportFrame.parse(frame.get())
                        .filter(reply -> reply.destinationPort() == port && reply.sourcePort() == peer.getPort());
                Optional<TcpHeader> numbers = TcpHeader.parse(frame.get());
                if (synAck.isPresent() && numbers.isPresent()) {
                    return exchange(frames, reversed(synAck.get()), numbers.get(), timeout);
                }
            }
            return Result.UNKNOWN;
        } catch (LinuxException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static TransportFrame reversed(TransportFrame frame) {
        return new TransportFrame(
                frame.source(),
                frame.destination(),
                frame.to(),
                frame.from(),
                frame.protocol(),
                frame.destinationPort(),
                frame.sourcePort());
    }

    /** The responses arrive in order, so the one to the valid segment ends a round. */
    private static Result exchange(PacketSocket frames, TransportFrame connection, TcpHeader synAck, Duration timeout)
            throws LinuxException {
        int valid = synAck.acknowledgement();
        for (int round = 0; round < ROUNDS; round++) {
            frames.send(BouncedSegment.of(connection, valid + FAR_AHEAD, synAck.sequence() + 1));
            frames.send(BouncedSegment.of(connection, valid, synAck.sequence() + 1));
            OptionalInt first = awaitResponse(frames, connection.sourcePort(), timeout);
            if (first.isEmpty()) {
                return Result.UNKNOWN;
            }
            if (first.getAsInt() != valid) {
                return Result.PASSED;
            }
        }
        return Result.DROPPED;
    }

    private static OptionalInt awaitResponse(PacketSocket frames, int port, Duration timeout) throws LinuxException {
        long end = System.nanoTime() + timeout.toNanos();
        for (long left = timeout.toNanos(); left > 0; left = end - System.nanoTime()) {
            Poller.await(List.of(frames), Duration.ofNanos(left).plusMillis(1));
            OptionalInt sequence = frames.read()
                    .map(frame -> BouncedSegment.quotedSequence(frame, port))
                    .orElse(OptionalInt.empty());
            if (sequence.isPresent()) {
                return sequence;
            }
        }
        return OptionalInt.empty();
    }
}
