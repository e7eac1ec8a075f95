package io.quorumlb.linux.nftables;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Poller;
import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.linux.socket.PacketSocket;
import io.quorumlb.net.LeaseUpdate;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands to the {@linkplain LeaseRules gate's rules}, as frames from one end of the veth pair to the other. The
 * sockets are opened on demand. Not thread-safe.
 */
final class LeaseFrames implements AutoCloseable {
    static final int ETHER_TYPE_AT = 12;
    static final int COMMAND_AT = 14;

    /** The rule that executes a command overwrites the frame's source address, which is zero, with this one. */
    static final long EXECUTED = 1;

    private static final int SOURCE_END_AT = ETHER_TYPE_AT - 1;
    private static final int FRAME_BYTES = 60;

    /** A frame normally arrives before the call that sends it returns. */
    private static final Duration TIMEOUT = Duration.ofMillis(250);

    private @Nullable PacketSocket sender;
    private @Nullable PacketSocket receiver;

    /** Returns true if a rule has executed the command. Otherwise the frame may still be on its way. */
    boolean execute(byte[] command) throws LinuxException {
        byte[] frame = ByteBuffer.allocate(FRAME_BYTES)
                .putShort(ETHER_TYPE_AT, (short) PacketSocket.LEASE_ETHER_TYPE)
                .put(COMMAND_AT, command)
                .array();
        if (sender == null) {
            sender = open(LeaseUpdate.SWITCH_PORT);
        }
        if (receiver == null) {
            receiver = open(LeaseUpdate.GATE);
        }
        try {
            sender.send(frame);
            return awaitResult(receiver, frame);
        } catch (LinuxException _) {
            // The kernel's queue is full, or the veth pair was down or has been replaced.
            close();
            return false;
        }
    }

    private static PacketSocket open(String name) throws LinuxException {
        return PacketSocket.open(NetworkInterfaces.index(name), PacketSocket.Kind.LEASE);
    }

    private static boolean awaitResult(PacketSocket receiver, byte[] sent) throws LinuxException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (long left = TIMEOUT.toNanos(); left > 0; left = deadline - System.nanoTime()) {
            Poller.await(List.of(receiver), Duration.ofNanos(left));
            Optional<byte[]> result = receiver.read()
                    .filter(frame -> Arrays.equals(frame, COMMAND_AT, frame.length, sent, COMMAND_AT, sent.length));
            if (result.isPresent()) {
                return result.get()[SOURCE_END_AT] == EXECUTED;
            }
        }
        return false;
    }

    @Override
    public void close() throws LinuxException {
        try (PacketSocket _ = sender;
                PacketSocket _ = receiver) {
            sender = null;
            receiver = null;
        }
    }
}
