package io.quorumlb.linux.datapath;

import static io.quorumlb.linux.netlink.NetlinkCases.bytes;
import static io.quorumlb.linux.netlink.NetlinkCases.header;
import static io.quorumlb.linux.netlink.NetlinkCases.message;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Any datapath or packet socket message from the kernel is parsed, skipped or rejected with an error number. */
class KernelDatapathFuzzTest extends FuzzTarget {
    private static final int INDEX = 2;

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                message(
                        "packet-socket",
                        () -> List.of(packetSocket(36)),
                        message -> ReceiveBuffers.largest(List.of(message), INDEX).stream()
                                .boxed()
                                .findFirst()),
                message(
                        "datapath",
                        () -> List.of(bytes(header(8).attribute(5, 1 << 3).attribute(8, 1234))),
                        message -> Optional.of(KernelDatapath.lacksUpcallHandlers(message))));
    }

    @Test
    void truncatedPacketSocketIsSkipped() {
        MemorySegment header = MemorySegment.ofArray(new byte[Netlink.HEADER_BYTES]);
        assertEquals(OptionalInt.empty(), ReceiveBuffers.largest(List.of(header), INDEX));
        assertEquals(OptionalInt.of(0), ReceiveBuffers.largest(List.of(MemorySegment.ofArray(packetSocket(4))), INDEX));
    }

    /** Builds a message of linux/packet_diag.h. */
    private static byte[] packetSocket(int memoryInfoBytes) {
        return bytes(new NetlinkBatch()
                .message(20, 0)
                .bytes(17, 3, 3, 0)
                .bytes(new int[12])
                .attribute(0, INDEX)
                .attribute(6, new byte[memoryInfoBytes]));
    }
}
