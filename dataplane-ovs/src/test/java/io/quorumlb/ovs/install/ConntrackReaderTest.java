package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.linux.datapath.KernelConntrack;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists entries that nftables has created in a network namespace. */
@Tag("slow")
class ConntrackReaderTest {
    private static final int ZONE = 65_472;

    /** More than fit into one batch. */
    private static final int FLOWS = 6_000;

    private static final String RULES = """
            add table inet test
            add chain inet test zones { type filter hook output priority raw; }
            add rule inet test zones udp dport 1001-7000 ct zone set 65472
            add rule inet test zones udp dport 7001 ct zone set 65473
            add chain inet test marks { type filter hook output priority filter; }
            add rule inet test marks meta l4proto udp ct mark set 0xa0000047 ct label set 1 ct label set 63 ct label set 66
            """;

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void listsTheEntriesOfOneZone(String loopback) throws DatapathException {
        Prerequisites.program("nft");
        try (var namespace = new Namespace("conntrack")) {
            namespace.run("nft", RULES);
            namespace.call(() -> {
                send(loopback);
                assertTrue(KernelConntrack.entries() > FLOWS && KernelConntrack.entriesMax() > FLOWS);
                return true;
            });
            List<List<StoredEntry>> batches = new ArrayList<>();
            var bridge = new OvsBridge(Path.of("unused"), "br-lb", Duration.ofSeconds(1), Duration.ofSeconds(1));
            try (var reader = new ConntrackReader(bridge, () -> namespace.call(ConntrackSockets.LOCAL::open))) {
                reader.streamKernel(ZONE, batches::add);
            }
            assertTrue(batches.stream().allMatch(batch -> batch.size() < FLOWS), "the entries must come in batches");
            List<StoredEntry> entries = batches.stream().flatMap(List::stream).toList();
            IpAddress address = IpAddress.parse(loopback);
            assertEquals(
                    IntStream.rangeClosed(1_001, 1_000 + FLOWS)
                            .mapToObj(port -> new ConnectionEntry(
                                    Protocol.UDP,
                                    address,
                                    40_000,
                                    address,
                                    port,
                                    0xa000_0047,
                                    1L << 2,
                                    1L << 63 | 1L << 1))
                            .collect(Collectors.toSet()),
                    entries.stream().map(StoredEntry::entry).collect(Collectors.toSet()));
            assertTrue(entries.stream().allMatch(entry -> entry.secondsLeft() <= 30));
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
