package io.quorumlb.linux.network;

import static io.quorumlb.linux.netlink.NetlinkCases.bytes;
import static io.quorumlb.linux.netlink.NetlinkCases.message;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.lang.foreign.MemorySegment;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Any address, link or route from the kernel is parsed, skipped or rejected with an error number. */
class HostNetworkFuzzTest extends FuzzTarget {
    private static final int INDEX = 2;
    private static final IpAddress V4 = IpAddress.parse("10.20.0.1");
    private static final IpAddress V6 = IpAddress.parse("fd00:20::1");

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                message(
                                "address",
                                () -> List.of(address(V4.bytes(), 24), address(V6.bytes(), 64)),
                                InterfaceAddresses::entry)
                        .checking(entry ->
                                assertDoesNotThrow(() -> new InterfacePrefix(entry.address(), entry.length()))),
                message("link", HostNetworkFuzzTest::links, message -> NetworkDevice.first(List.of(message))),
                routes("proc-route", RoutesTest.IPV4, Routes::ipv4),
                routes("proc-route6", RoutesTest.IPV6, Routes::ipv6));
    }

    @Test
    void invalidInterfaceAddressIsSkipped() {
        byte[] mapped = HexFormat.of().parseHex("00000000000000000000ffff0a140001");
        assertEquals(Optional.empty(), InterfaceAddresses.entry(MemorySegment.ofArray(address(mapped, 128))));
        assertEquals(Optional.empty(), InterfaceAddresses.entry(MemorySegment.ofArray(address(V4.bytes(), 33))));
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
}
