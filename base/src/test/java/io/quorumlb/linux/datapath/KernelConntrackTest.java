package io.quorumlb.linux.datapath;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.OvsTools;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists entries that nftables has created in a network namespace. */
@Tag("slow")
class KernelConntrackTest {
    private static final int ZONE = 65_472;

    /** More than fit into one datagram of the dump. */
    private static final int FLOWS = 1_000;

    private static final String RULES = """
            add table inet test
            add chain inet test zones { type filter hook output priority raw; }
            add rule inet test zones udp dport 1001-2000 ct zone set 65472
            add rule inet test zones udp dport 2001 ct zone set 65473
            add chain inet test marks { type filter hook output priority filter; }
            add rule inet test marks meta l4proto udp ct mark set 0xa0000047 ct label set 1 ct label set 63 ct label set 66
            """;

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void listsTheEntriesOfOneZone(String loopback) {
        OvsTools.require("nft");
        try (var namespace = new Namespace("conntrack")) {
            namespace.run("nft", RULES);
            List<KernelConntrack.Entry> entries = namespace.call(() -> {
                send(loopback);
                assertEquals(
                        Errno.ENOBUFS,
                        assertThrows(LinuxException.class, () -> KernelConntrack.read(ZONE, 10))
                                .errno());
                assertTrue(KernelConntrack.entries() > FLOWS && KernelConntrack.entriesMax() > FLOWS);
                return KernelConntrack.read(ZONE, FLOWS);
            });
            assertEquals(
                    FLOWS,
                    entries.stream()
                            .map(KernelConntrack.Entry::destinationPort)
                            .distinct()
                            .count());
            IpAddress address = IpAddress.parse(loopback);
            for (KernelConntrack.Entry entry : entries) {
                assertEquals(
                        new KernelConntrack.Entry(
                                Protocol.UDP,
                                address,
                                40_000,
                                address,
                                entry.destinationPort(),
                                0xa000_0047,
                                1L << 2,
                                1L << 63 | 1L << 1,
                                entry.secondsLeft()),
                        entry);
                assertTrue(entry.destinationPort() > 1_000 && entry.destinationPort() <= 2_000, entry::toString);
                assertTrue(entry.secondsLeft() <= 30, entry::toString);
            }
            assertTrue(entries.stream().anyMatch(entry -> entry.secondsLeft() > 0));
        }
    }

    /** Also sends one datagram in the default zone and one in the next zone. */
    private static void send(String loopback) throws IOException {
        InetAddress address = InetAddress.ofLiteral(loopback);
        try (var socket = new DatagramSocket(new InetSocketAddress(address, 40_000))) {
            for (int port = 1_000; port <= 1_001 + FLOWS; port++) {
                socket.send(new DatagramPacket(new byte[1], 1, address, port));
            }
        }
    }
}
