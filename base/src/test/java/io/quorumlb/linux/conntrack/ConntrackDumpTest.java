package io.quorumlb.linux.conntrack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.conntrack.ConntrackEntry.TcpState;
import io.quorumlb.linux.conntrack.ConntrackRequest.Bits;
import io.quorumlb.linux.datapath.KernelConntrack;
import io.quorumlb.net.IpAddress;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Dumps of the host's kernel, in a network namespace. */
@Tag("system")
class ConntrackDumpTest {
    private static final int ZONE = 7;
    private static final int WANTED = 0x8000_0001;
    private static final Bits FILTER = new Bits(WANTED, WANTED);
    private static final IpAddress CLIENT = IpAddress.parse("192.0.2.1");
    private static final IpAddress VIP = IpAddress.parse("192.0.2.2");
    private static final IpAddress MEMBER = IpAddress.parse("192.0.2.3");

    private final Namespace namespace = new Namespace("dump");
    private final ConntrackSockets sockets = () -> namespace.call(ConntrackSockets.LOCAL::open);

    ConntrackDumpTest() {
        Prerequisites.program("nft");
        // Only a rule enables NAT.
        namespace.run("nft", """
                add table inet test
                add chain inet test out { type nat hook output priority 0; }
                add rule inet test out udp dport 9 redirect
                """);
    }

    @AfterEach
    void close() {
        namespace.close();
    }

    /** Without dividers the three matches would arrive in one datagram, after one scan of the whole table. */
    @Test
    void selectiveDumpIsDividedAndLeavesNoEntryBehind() throws LinuxException {
        int others = 60_000;
        execute(others + 3, port -> create(port, port > others ? WANTED : 1));

        List<ConntrackEntry> found = new ArrayList<>();
        int batchesWhileReading = 0;
        try (var dump = new ConntrackDump(sockets, ZONE, FILTER)) {
            for (long before = entries(); !dump.isDone(); before = entries()) {
                found.addAll(dump.next());
                batchesWhileReading += entries() >= before && entries() > others + 3 ? 1 : 0;
            }
            assertEquals(others + 3, entries());
        }

        assertEquals(List.of(others + 1, others + 2, others + 3), ports(found));
        assertTrue(batchesWhileReading > 0, "a batch is a dozen datagrams, which the dividers must fill");
    }

    @Test
    void abandonedDumpDeletesItsDividers() throws LinuxException {
        execute(1000, port -> create(port, WANTED));
        try (var dump = new ConntrackDump(sockets, ZONE, FILTER)) {
            var _ = dump.next();
            assertTrue(entries() > 1000);
        }
        assertEquals(1000, entries());
    }

    @Test
    void entriesAreCurrentAfterAPause() throws LinuxException {
        execute(1000, port -> create(port, WANTED));
        try (var dump = new ConntrackDump(sockets, ZONE, FILTER)) {
            while (dump.next().isEmpty()) {
                assertFalse(dump.isDone());
            }
            execute(1000, port -> switch (port % 3) {
                case 0 -> new ConntrackRequest.Delete(ZONE, request(port));
                case 1 -> mark(port, 0);
                default -> mark(port, WANTED | 2);
            });

            List<ConntrackEntry> rest = new ArrayList<>();
            while (!dump.isDone()) {
                rest.addAll(dump.next());
            }
            assertEquals(
                    List.of(WANTED | 2),
                    rest.stream().map(ConntrackEntry::mark).distinct().toList());
        }
    }

    private long entries() {
        return namespace.call(KernelConntrack::entries);
    }

    private void execute(int ports, IntFunction<ConntrackRequest> request) throws LinuxException {
        try (var client = new ConntrackClient(sockets)) {
            assertTrue(client
                    .execute(IntStream.rangeClosed(1, ports).mapToObj(request).toList())
                    .stream()
                    .allMatch(response -> response.errno() == 0));
        }
    }

    private static List<Integer> ports(List<ConntrackEntry> entries) {
        return entries.stream()
                .map(entry -> entry.original().sourcePort())
                .sorted()
                .toList();
    }

    private static ConntrackTuple request(int port) {
        return new ConntrackTuple(CLIENT, VIP, 6, port, 80);
    }

    private static ConntrackRequest create(int port, int mark) {
        var reply = new ConntrackTuple(MEMBER, CLIENT, 6, 8080, port);
        return new ConntrackRequest.Create(
                new ConntrackEntry(ZONE, request(port), reply, mark, 0, 0, TcpState.ESTABLISHED, 600));
    }

    private static ConntrackRequest mark(int port, int mark) {
        return new ConntrackRequest.Update(
                ZONE, request(port), new Bits(mark, -1), Bits.NONE, Bits.NONE, OptionalInt.empty(), Optional.empty());
    }
}
