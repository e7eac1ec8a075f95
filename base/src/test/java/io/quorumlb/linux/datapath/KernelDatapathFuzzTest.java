package io.quorumlb.linux.datapath;

import static io.quorumlb.linux.netlink.NetlinkCases.bytes;
import static io.quorumlb.linux.netlink.NetlinkCases.header;
import static io.quorumlb.linux.netlink.NetlinkCases.message;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Any conntrack, datapath or packet socket message from the kernel is parsed, skipped or rejected with an error number. */
class KernelDatapathFuzzTest extends FuzzTarget {
    private static final int INDEX = 2;
    private static final int ZONE = 7;
    private static final IpAddress V4 = IpAddress.parse("10.20.0.1");
    private static final IpAddress V6 = IpAddress.parse("fd00:20::1");

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                message(
                                "conntrack",
                                () -> List.of(connection(V4, V4, 6, 2), connection(V6, V6, 17, 2)),
                                message -> KernelConntrack.isLast(message)
                                        ? Optional.<KernelConntrack.Entry>empty()
                                        : KernelConntrack.parse(message, ZONE))
                        .checking(entry -> {
                            assertEquals(
                                    entry.source().family(), entry.destination().family());
                            assertEquals(0, (entry.sourcePort() | entry.destinationPort()) >>> Short.SIZE);
                        }),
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
    void invalidConntrackTupleIsSkipped() {
        for (byte[] message : List.of(connection(V4, V6, 6, 2), connection(V4, V4, 6, 3))) {
            assertEquals(Optional.empty(), KernelConntrack.parse(MemorySegment.ofArray(message), ZONE));
        }
    }

    @Test
    void truncatedPacketSocketIsSkipped() {
        MemorySegment header = MemorySegment.ofArray(new byte[Netlink.HEADER_BYTES]);
        assertEquals(OptionalInt.empty(), ReceiveBuffers.largest(List.of(header), INDEX));
        assertEquals(OptionalInt.of(0), ReceiveBuffers.largest(List.of(MemorySegment.ofArray(packetSocket(4))), INDEX));
    }

    /** Builds a message of linux/netfilter/nfnetlink_conntrack.h. */
    private static byte[] connection(IpAddress source, IpAddress destination, int protocol, int portBytes) {
        int sourceType = source instanceof Ipv4Address ? 1 : 3;
        NetlinkBatch batch = header(Netlink.NFGENMSG_BYTES);
        Runnable addresses =
                () -> batch.attribute(sourceType, source.bytes()).attribute(sourceType + 1, destination.bytes());
        Runnable ports = () -> batch.attribute(1, new byte[] {(byte) protocol})
                .attribute(2, Arrays.copyOf(new byte[] {127, 1}, portBytes))
                .attribute(3, new byte[] {0, 80});
        return bytes(batch.nested(1, () -> batch.nested(1, addresses).nested(2, ports))
                .networkAttribute(3, 0xe)
                .networkAttribute(7, 60)
                .networkAttribute(8, 72)
                .attribute(18, new byte[] {0, ZONE})
                .attribute(22, new byte[16]));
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
