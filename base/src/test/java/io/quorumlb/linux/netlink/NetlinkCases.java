package io.quorumlb.linux.netlink;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.testing.FuzzCase;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Builds fuzz cases and seeds for the parsers of netlink messages. */
public final class NetlinkCases {
    private NetlinkCases() {}

    /** Creates the case of a parser of whole datagrams. */
    public static <T> FuzzCase<T> datagram(
            String name, Callable<List<byte[]>> seeds, FuzzCase.Parser<MemorySegment, T> parser) {
        return FuzzCase.of(name, seeds, input -> parser.parse(MemorySegment.ofArray(input)))
                .rejecting(LinuxException.class);
    }

    /** Creates the case of a parser of one message, whose length field is always right. */
    public static <T> FuzzCase<T> message(
            String name, Callable<List<byte[]>> seeds, FuzzCase.Parser<MemorySegment, Optional<T>> parser) {
        return datagram(name, seeds, message -> FuzzCase.present(parser.parse(message)))
                .repairing(input -> {
                    byte[] message = Arrays.copyOf(input, Math.max(input.length, Netlink.HEADER_BYTES));
                    ByteBuffer.wrap(message).order(ByteOrder.nativeOrder()).putInt(message.length);
                    return message;
                });
    }

    /** Starts a message with a family header of zeros. */
    public static NetlinkBatch header(int bytes) {
        return new NetlinkBatch().message(1 << 8, 0).bytes(new int[bytes]);
    }

    public static byte[] bytes(NetlinkBatch batch) {
        try (Arena arena = Arena.ofConfined()) {
            return batch.toDatagram(arena).toArray(ValueLayout.JAVA_BYTE);
        }
    }
}
