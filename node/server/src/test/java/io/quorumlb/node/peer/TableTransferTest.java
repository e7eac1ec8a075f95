package io.quorumlb.node.peer;

import static io.quorumlb.node.peer.LoopbackPeer.N1;
import static io.quorumlb.node.peer.LoopbackPeer.N2;
import static io.quorumlb.ovs.connection.ConnectionEntry.CARRIED;
import static io.quorumlb.ovs.connection.ConnectionEntry.CLOSED;
import static io.quorumlb.ovs.connection.ConnectionEntry.ESTABLISHED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.install.state.TableState;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.testing.NettyLeaks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The transfer of a connection table between two nodes over gRPC. */
@Tag("slow")
class TableTransferTest {
    private static final long TAG = 0x8000_0000_0000_0007L;
    private static final long NUMBER = 4;
    private static final TableState COMPLETE =
            SwitchState.initial(new MonotonicTime(0)).table().withAssessed(true);

    private final LoopbackPeer peer = LoopbackPeer.n2(0);
    private final FakeSourceNatTable ownSourceNat = new FakeSourceNatTable();

    TableTransferTest() throws IOException {
        // Only the field initializer throws.
    }

    @AfterEach
    void stop() {
        peer.close();
    }

    @Test
    void establishedEntriesOfAllPartsArriveWithTheirLabels() {
        List<ConnectionEntry> many = entries(2 * TableSender.ENTRIES_PER_MESSAGE + 1);
        var udp = new ConnectionEntry(
                Protocol.UDP,
                IpAddress.parse("2001:db8::7"),
                65_535,
                IpAddress.parse("2001:db8::1"),
                53,
                ESTABLISHED | 0xff_ffff,
                -1,
                Long.MIN_VALUE);
        List<ConnectionEntry> mixed = List.of(tcp(1, 5), udp, tcp(2, ESTABLISHED | CLOSED | 5));
        peer.connections = new TableSender(
                new FakeTable(List.of(many, List.of(), mixed)), peer.sourceNat, () -> COMPLETE, List::of);
        var own = new FakeTable(List.of());

        assertEquals(new NodeEvent.TableTransferred(NUMBER, many.size() + 2, true), pull(own));

        List<ConnectionEntry> expected = new ArrayList<>(many);
        expected.addAll(mixed.subList(1, 3));
        assertEquals(expected, own.restored);
    }

    @Test
    void clientEntriesOfEachPoolWithAffinityArrive() {
        var theirs = new FakeTable(List.of(List.of())) {
            @Override
            public List<StoredClient> clients(int pool) {
                return List.of(new StoredClient(ConnectionEntry.ofClient(pool, IpAddress.parse("2001:db8::7"), 5), 1));
            }
        };
        peer.connections = new TableSender(theirs, peer.sourceNat, () -> COMPLETE, () -> List.of(3, 8));
        List<Integer> pools = new ArrayList<>();
        var own = new FakeTable(List.of()) {
            @Override
            public void receive(long tag, CopyKind kind, List<ConnectionEntry> entries) {
                entries.stream().filter(_ -> kind == CopyKind.CLIENT).forEach(entry -> pools.add(entry.pool()));
            }
        };

        assertEquals(new NodeEvent.TableTransferred(NUMBER, 2, true), pull(own));
        assertEquals(List.of(3, 8), pools);
    }

    @Test
    void completePeerOverridesOnlyTheCarriedEntriesThatDiffer() {
        List<ConnectionEntry> theirs = List.of(tcp(1, ESTABLISHED | 5), tcp(2, ESTABLISHED | 5));
        peer.connections = new TableSender(new FakeTable(List.of(theirs)), peer.sourceNat, () -> COMPLETE, List::of);
        var own = new FakeTable(List.of(List.of(tcp(1, ESTABLISHED | CARRIED | 5), tcp(2, ESTABLISHED | CARRIED | 6))));

        assertInstanceOf(NodeEvent.TableTransferred.class, pull(own));

        assertEquals(List.of(theirs.get(0)), own.restored);
        assertEquals(List.of(theirs.get(1)), own.opened);
    }

    @Test
    void peerThatHadAGapDuringTheTransferIsNotComplete() {
        var revision = new AtomicLong();
        peer.connections = new TableSender(
                new FakeTable(List.of(entries(1))),
                peer.sourceNat,
                () -> COMPLETE.withRevision(revision.incrementAndGet()),
                List::of);

        assertEquals(new NodeEvent.TableTransferred(NUMBER, 1, false), pull(new FakeTable(List.of())));
    }

    @Test
    void senderReadsNoFurtherAheadThanTheReceiverAllows() {
        List<ConnectionEntry> part = entries(20_000);
        var theirs = new FakeTable(IntStream.range(0, 100).mapToObj(_ -> part).toList());
        peer.connections = new TableSender(theirs, peer.sourceNat, () -> COMPLETE, List::of);
        var stalled = new FakeTable(List.of()) {
            @Override
            public void receive(long tag, CopyKind kind, List<ConnectionEntry> entries) throws DatapathException {
                try {
                    assertFalse(theirs.reads.tryAcquire(20, 3, TimeUnit.SECONDS), "it has read 20 parts");
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                }
                throw new DatapathException(DatapathException.Outcome.UNREACHABLE, "the switch is gone");
            }
        };

        assertEquals("the switch is gone", failure(pull(stalled)));
    }

    @Test
    void abandonedTransferReleasesTheMessageThatArrivedMeanwhile() {
        var theirs = new FakeTable(List.of(entries(3 * TableSender.ENTRIES_PER_MESSAGE)));
        peer.connections = new TableSender(theirs, peer.sourceNat, () -> COMPLETE, List::of);
        var failing = new FakeTable(List.of()) {
            @Override
            public void receive(long tag, CopyKind kind, List<ConnectionEntry> entries) throws DatapathException {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
                throw new DatapathException(DatapathException.Outcome.UNREACHABLE, "the switch is gone");
            }
        };

        assertEquals("the switch is gone", failure(pull(failing)));

        peer.close();
        NettyLeaks.check();
    }

    @Test
    void unreadablePartFailsTheTransfer() {
        var theirs = new FakeTable(List.of(entries(1))) {
            @Override
            public int parts() {
                return 2;
            }
        };
        peer.connections = new TableSender(theirs, peer.sourceNat, () -> COMPLETE, List::of);

        assertEquals("cannot list part 1", failure(pull(new FakeTable(List.of()))));
    }

    @Test
    void nodeOfAnotherClusterGetsNoEntry() {
        var theirs = new FakeTable(List.of(entries(1)));
        peer.connections = new TableSender(theirs, peer.sourceNat, () -> COMPLETE, List::of);

        String reason = failure(pull(LoopbackPeer.settings("other", N1, List.of(N1, N2)), new FakeTable(List.of())));

        assertTrue(reason.contains("belongs to cluster 'other'"), reason);
        assertEquals(0, theirs.reads.availablePermits());
    }

    @Test
    void sourceNatConnectionsArriveAfterBothTablesHaveOpened() {
        serveSourceNat(1000);
        peer.sourceNat.failures.set(3);
        ownSourceNat.inUse = true;
        ownSourceNat.failures.set(3);

        assertEquals(new NodeEvent.TableTransferred(NUMBER, 1001, true), pull(new FakeTable(List.of())));

        assertEquals(peer.sourceNat.stored, ownSourceNat.stored);
        assertEquals(0, peer.sourceNat.openTransfers.get());
    }

    @Test
    void requesterWithoutSourceNatGetsNoSourceNatConnectionAndNoCompleteTable() {
        serveSourceNat(10);

        assertEquals(new NodeEvent.TableTransferred(NUMBER, 1, false), pull(new FakeTable(List.of())));
        assertEquals(List.of(), ownSourceNat.stored);
    }

    @Test
    void peerWhoseSourceNatTableDoesNotOpenIsNotComplete() {
        serveSourceNat(10);
        peer.sourceNat.failures.set(Integer.MAX_VALUE);
        ownSourceNat.inUse = true;

        assertEquals(new NodeEvent.TableTransferred(NUMBER, 1, false), pull(new FakeTable(List.of())));
    }

    @Test
    void peerWithoutSourceNatIsComplete() {
        serveSourceNat(0);
        peer.sourceNat.inUse = false;
        peer.sourceNat.failures.set(Integer.MAX_VALUE);
        ownSourceNat.inUse = true;

        assertEquals(new NodeEvent.TableTransferred(NUMBER, 1, true), pull(new FakeTable(List.of())));
    }

    @Test
    void sourceNatListingThatFailsHalfwayFailsTheTransfer() {
        serveSourceNat(1000);
        peer.sourceNat.readableBatches = 1;
        ownSourceNat.inUse = true;

        assertEquals(FakeSourceNatTable.NOT_READY, failure(pull(new FakeTable(List.of()))));
        assertEquals(0, peer.sourceNat.openTransfers.get());
    }

    private void serveSourceNat(int connections) {
        peer.sourceNat.inUse = true;
        peer.sourceNat.stored.addAll(FakeSourceNatTable.copies(connections));
        peer.connections =
                new TableSender(new FakeTable(List.of(entries(1))), peer.sourceNat, () -> COMPLETE, List::of);
    }

    private NodeEvent pull(ConnectionTable own) {
        return pull(LoopbackPeer.settings(N1), own);
    }

    private NodeEvent pull(NodeSettings settings, ConnectionTable own) {
        try (var links = new PeerLinks(
                settings,
                new TreeMap<>(Map.of(N2, peer.address())),
                _ -> InsecureChannelCredentials.create(),
                new PeerStatistics(_ -> {}),
                System::nanoTime)) {
            return new TableReceiver(links, own, ownSourceNat)
                    .pull(new NodeEffect.PullTable(NUMBER, N2, true, new Replication(TAG, List.of(), List.of(), true)));
        }
    }

    private static String failure(NodeEvent result) {
        return assertInstanceOf(NodeEvent.TableTransferFailed.class, result).reason();
    }

    private static List<ConnectionEntry> entries(int count) {
        return IntStream.range(0, count)
                .mapToObj(port -> tcp(port, ESTABLISHED | 5))
                .toList();
    }

    private static ConnectionEntry tcp(int port, int mark) {
        return new ConnectionEntry(
                Protocol.TCP,
                IpAddress.parse("192.0.2.7"),
                port,
                IpAddress.parse("10.99.0.10"),
                80,
                mark,
                0,
                0x1_0001_0001L);
    }

    private static class FakeTable implements ConnectionTable {
        final List<ConnectionEntry> restored = new ArrayList<>();
        final List<ConnectionEntry> opened = new ArrayList<>();
        final Semaphore reads = new Semaphore(0);
        private final List<List<ConnectionEntry>> parts;

        FakeTable(List<List<ConnectionEntry>> parts) {
            this.parts = parts;
        }

        @Override
        public int parts() {
            return parts.size();
        }

        @Override
        public List<StoredEntry> read(int part) throws DatapathException {
            if (part >= parts.size()) {
                throw new DatapathException(DatapathException.Outcome.UNREACHABLE, "cannot list part " + part);
            }
            reads.release();
            return parts.get(part).stream()
                    .map(entry -> new StoredEntry(entry, 60))
                    .toList();
        }

        @Override
        public void receive(long tag, CopyKind kind, List<ConnectionEntry> entries) throws DatapathException {
            assertEquals(TAG, tag);
            (kind == CopyKind.OPEN ? opened : restored).addAll(entries);
        }

        @Override
        public List<StoredClient> clients(int pool) {
            return List.of();
        }

        @Override
        public void send(Replication replication, CopyKind kind, List<ConnectionEntry> entries) {
            throw new AssertionError("a transfer sends no copies");
        }

        @Override
        public void delete(List<ConnectionEntry> entries) {
            throw new AssertionError("a transfer deletes nothing");
        }
    }
}
