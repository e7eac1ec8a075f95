package io.quorumlb.linux.conntrack;

import static io.quorumlb.linux.netlink.NetlinkCases.bytes;
import static io.quorumlb.linux.netlink.NetlinkCases.header;
import static io.quorumlb.linux.netlink.NetlinkCases.message;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Any message of a conntrack dump is parsed, skipped or rejected with an error number. */
class ConntrackDumpFuzzTest extends FuzzTarget {
    private static final int ZONE = 7;
    private static final IpAddress V4 = IpAddress.parse("10.20.0.1");
    private static final IpAddress V6 = IpAddress.parse("fd00:20::1");

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(message(
                        "conntrack",
                        () -> List.of(connection(V4, V4, 6, 2), connection(V6, V6, 17, 2)),
                        message -> parse(message.toArray(ValueLayout.JAVA_BYTE)))
                .checking(entry -> {
                    ConntrackTuple tuple = entry.original();
                    assertEquals(tuple.source().family(), tuple.destination().family());
                    assertEquals(0, (tuple.sourcePort() | tuple.destinationPort()) >>> Short.SIZE);
                }));
    }

    @Test
    void entryWithoutAValidTcpOrUdpTupleIsSkipped() throws LinuxException {
        assertEquals(Optional.of(72), parse(connection(V4, V4, 6, 2)).map(ConntrackEntry::mark));
        for (byte[] message : List.of(connection(V6, V4, 6, 2), connection(V4, V4, 1, 2))) {
            assertEquals(Optional.empty(), parse(message));
        }
    }

    private static Optional<ConntrackEntry> parse(byte[] datagram) throws LinuxException {
        List<ConntrackEntry> entries = new ArrayList<>();
        int[] words = new int[datagram.length / Integer.BYTES];
        ByteBuffer.wrap(datagram).order(ByteOrder.nativeOrder()).asIntBuffer().get(words);
        var _ = ConntrackDump.parse(words, words.length, ZONE, entries);
        return entries.stream().findFirst();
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
                .nested(2, () -> batch.nested(1, addresses).nested(2, ports))
                .networkAttribute(3, 0xe)
                .networkAttribute(7, 60)
                .networkAttribute(8, 72)
                .attribute(18, new byte[] {0, ZONE})
                .attribute(22, new byte[16]));
    }
}
