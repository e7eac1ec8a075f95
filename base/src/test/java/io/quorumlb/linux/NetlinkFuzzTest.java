package io.quorumlb.linux;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.testing.Captures;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Any data from the kernel is parsed, skipped or rejected with an error number. */
class NetlinkFuzzTest extends FuzzTarget {
    private static final int INDEX = 2;
    private static final int ZONE = 7;
    private static final IpAddress V4 = IpAddress.parse("10.20.0.1");
    private static final IpAddress V6 = IpAddress.parse("fd00:20::1");
    private static final U32Filter.Chain CHAIN = new U32Filter.Chain(U32Filter.Hook.INGRESS, 1, 0x0800);
    private static final TrafficControl TC = new TrafficControl(
            new NetworkDevice(INDEX, "eth0", "", Optional.empty(), 1500, true, true, 0, 0, "", false));

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                datagram("dump", NetlinkFuzzTest::dumps, NetlinkFuzzTest::dump),
                datagram("neighbours", () -> Captures.bytes("netlink.hex"), NeighbourMessages::parse)
                        .checking(read -> read.neighbours().forEach(NetlinkFuzzTest::checkNeighbour)),
                datagram("chains", ChainMessagesTest::examples, ChainMessages::parse),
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
                                "address",
                                () -> List.of(address(V4.bytes(), 24), address(V6.bytes(), 64)),
                                InterfaceAddresses::entry)
                        .checking(entry ->
                                assertDoesNotThrow(() -> new InterfacePrefix(entry.address(), entry.length()))),
                message("link", NetlinkFuzzTest::links, message -> NetworkDevice.first(List.of(message))),
                message("filter", NetlinkFuzzTest::filters, NetlinkFuzzTest::filter)
                        .checking(NetlinkFuzzTest::checkFilter),
                message(
                        "packet-socket",
                        () -> List.of(packetSocket(36)),
                        message -> ReceiveBuffers.largest(List.of(message), INDEX).stream()
                                .boxed()
                                .findFirst()),
                message(
                        "datapath",
                        () -> List.of(bytes(header(8).attribute(5, 1 << 3).attribute(8, 1234))),
                        message -> Optional.of(KernelDatapath.lacksUpcallHandlers(message))),
                routes("proc-route", RoutesTest.IPV4, Routes::ipv4),
                routes("proc-route6", RoutesTest.IPV6, Routes::ipv6));
    }

    private static FuzzCase<Route> routes(String name, String seed, Function<String[], Optional<Route>> format) {
        return FuzzCase.of(
                        name,
                        () -> FuzzCase.utf8(seed),
                        table -> FuzzCase.present(
                                Routes.parse(table, format).stream().findFirst()))
                // Each row, even an empty one, gets a matcher.
                .allocating(table -> (128 << 10) + 512L * table.length);
    }

    private static <T> FuzzCase<T> datagram(
            String name, Callable<List<byte[]>> seeds, FuzzCase.Parser<MemorySegment, T> parser) {
        return FuzzCase.of(name, seeds, input -> parser.parse(MemorySegment.ofArray(input)))
                .rejecting(LinuxException.class);
    }

    /** Creates the case of a parser of one message, whose length field is always right. */
    private static <T> FuzzCase<T> message(
            String name, Callable<List<byte[]>> seeds, FuzzCase.Parser<MemorySegment, Optional<T>> parser) {
        return datagram(name, seeds, message -> FuzzCase.present(parser.parse(message)))
                .repairing(input -> {
                    byte[] message = Arrays.copyOf(input, Math.max(input.length, Netlink.HEADER_BYTES));
                    ByteBuffer.wrap(message).order(ByteOrder.nativeOrder()).putInt(message.length);
                    return message;
                });
    }

    /** Responds to each attempt with the datagram, and then times out. */
    private static List<MemorySegment> dump(MemorySegment datagram) throws LinuxException {
        return NetlinkDump.read("dump", new NetlinkDump.Exchange() {
            private boolean pending;

            @Override
            public void send() {
                pending = true;
            }

            @Override
            public MemorySegment receive() throws LinuxException {
                if (!pending) {
                    throw new LinuxException("recv", Errno.EAGAIN);
                }
                pending = false;
                return datagram;
            }
        });
    }

    private static void checkNeighbour(KernelNeighbour neighbour) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment request = NeighbourMessages.replaceRequest(arena, neighbour);
            assertEquals(
                    List.of(neighbour),
                    assertDoesNotThrow(() -> NeighbourMessages.parse(request)).neighbours());
        }
    }

    private static Optional<U32Filter> filter(MemorySegment message) {
        return TrafficControl.parse(CHAIN.hook(), List.of(message)).own().stream()
                .map(TrafficControl.Installed::filter)
                .findFirst();
    }

    /** The position is left out, because the kernel assigns the handle that encodes it. */
    private static void checkFilter(U32Filter read) {
        var written = new U32Filter(read.chain(), 1, read.keys(), read.inputDevice(), read.jump(), read.action());
        U32Filter again =
                filter(MemorySegment.ofArray(bytes(TC.addRequest(written)))).orElseThrow();
        assertEquals(
                written,
                new U32Filter(again.chain(), 1, again.keys(), again.inputDevice(), again.jump(), again.action()));
    }

    private static List<byte[]> dumps() {
        return List.of(
                bytes(header(4).message(Netlink.NLMSG_DONE, 0).number(0)),
                bytes(new NetlinkBatch().message(Netlink.NLMSG_ERROR, 0).number(0)));
    }

    @Test
    void invalidInterfaceAddressIsSkipped() {
        byte[] mapped = HexFormat.of().parseHex("00000000000000000000ffff0a140001");
        assertEquals(Optional.empty(), InterfaceAddresses.entry(MemorySegment.ofArray(address(mapped, 128))));
        assertEquals(Optional.empty(), InterfaceAddresses.entry(MemorySegment.ofArray(address(V4.bytes(), 33))));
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

    private static byte[] address(byte[] address, int length) {
        return bytes(new NetlinkBatch()
                .message(Netlink.RTM_NEWADDR, 0)
                .bytes(address.length == 4 ? Netlink.AF_INET : Netlink.AF_INET6, length, 0, 0)
                .number(INDEX)
                .attribute(InterfaceAddresses.IFA_ADDRESS, address)
                .attribute(InterfaceAddresses.IFA_RT_PRIORITY, 100));
    }

    /** Builds the message of a bond (linux/if_link.h). */
    private static List<byte[]> links() {
        NetlinkBatch batch = new NetlinkBatch()
                .message(16, 0)
                .bytes(0, 0, 1, 0)
                .number(INDEX)
                .number(1)
                .number(0);
        Runnable mode = () -> batch.attribute(1, new byte[] {5});
        return List.of(bytes(batch.attribute(1, new byte[] {2, 0, 0, 0, 0, 1})
                .attribute(3, "bond0")
                .attribute(4, 1500)
                .attribute(5, 3)
                .attribute(10, 4)
                .nested(18, () -> batch.attribute(1, "bond").nested(2, mode).attribute(4, "bridge"))));
    }

    private static List<byte[]> filters() {
        List<U32Filter.Match> keys = List.of(new U32Filter.Match(16, 0x0a14_0001, -1));
        var action = new U32Filter.Mirred(3, U32Filter.Hook.EGRESS, false);
        return Stream.of(
                        new U32Filter(CHAIN, 1, keys, "eth0", Optional.empty(), Optional.of(action)),
                        new U32Filter(CHAIN, 2, keys, "", Optional.of(new U32Filter.Jump(1, 16)), Optional.empty()))
                .map(filter -> bytes(TC.addRequest(filter)))
                .toList();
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

    /** Starts a message with a family header of zeros. */
    private static NetlinkBatch header(int bytes) {
        return new NetlinkBatch().message(1 << 8, 0).bytes(new int[bytes]);
    }

    private static byte[] bytes(NetlinkBatch batch) {
        try (Arena arena = Arena.ofConfined()) {
            return batch.toDatagram(arena).toArray(ValueLayout.JAVA_BYTE);
        }
    }
}
