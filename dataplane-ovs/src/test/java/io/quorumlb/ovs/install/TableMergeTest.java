package io.quorumlb.ovs.install;

import static io.quorumlb.net.Protocol.TCP;
import static io.quorumlb.ovs.connection.ConnectionEntry.ESTABLISHED;
import static io.quorumlb.ovs.connection.ConnectionEntry.NATIVE;
import static io.quorumlb.ovs.connection.TestEntries.LIVE;
import static io.quorumlb.ovs.connection.TestEntries.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.connection.StoredEntry;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableMergeTest {
    private final List<StoredEntry> stored = new ArrayList<>();
    private final List<ConnectionEntry> deleted = new ArrayList<>();
    private final List<ConnectionEntry> received = new ArrayList<>();
    private final ConnectionTable table = new RecordingTable();
    private final TableMerge merge = new TableMerge(table, 1);

    @Test
    void sourceNatCopiesThatACompletePeerLacksAreDeleted() throws DatapathException {
        ConnectionEntry ended = store(sourceNat(1, ESTABLISHED));
        ConnectionEntry carriedAndEnded = store(sourceNat(2, LIVE));
        ConnectionEntry open = store(sourceNat(3, ESTABLISHED));
        store(sourceNat(4, LIVE | NATIVE));
        store(entry(TCP, 5, LIVE));
        merge.distrustExistingEntries();
        store(sourceNat(6, ESTABLISHED));

        merge.write(List.of(open));
        merge.finish(true);

        assertEquals(List.of(ended, carriedAndEnded), deleted);
    }

    @Test
    void secondListingRestoresAConnectionThatWasReopenedDuringTheFirst() throws DatapathException {
        ConnectionEntry reopened = store(sourceNat(1, ESTABLISHED));
        ConnectionEntry open = store(sourceNat(2, ESTABLISHED));
        merge.distrustExistingEntries();
        merge.write(List.of(open));
        assertTrue(merge.finish(true));

        received.clear();
        merge.write(List.of(reopened, open));
        assertFalse(merge.finish(true));

        assertEquals(List.of(reopened), received);
        assertEquals(List.of(reopened), deleted, "only the first listing deletes");
    }

    @Test
    void incompletePeerCausesNoDeletion() throws DatapathException {
        store(sourceNat(1, ESTABLISHED));
        merge.distrustExistingEntries();

        merge.finish(false);

        assertEquals(List.of(), deleted);
    }

    private ConnectionEntry store(ConnectionEntry entry) {
        stored.add(new StoredEntry(entry, 3600));
        return entry;
    }

    private static ConnectionEntry sourceNat(int port, int flags) {
        ConnectionEntry plain = entry(TCP, port, flags);
        long sourcePort = (1024L + port) << (ConnectionEntry.SOURCE_PORT_OFFSET - Long.SIZE);
        return new ConnectionEntry(
                TCP, plain.client(), port, plain.vip(), plain.vipPort(), plain.mark(), sourcePort, plain.labelLow());
    }

    private final class RecordingTable implements ConnectionTable {
        @Override
        public int parts() {
            return 1;
        }

        @Override
        public List<StoredEntry> read(int part) {
            return List.copyOf(stored);
        }

        @Override
        public List<StoredClient> clients(int pool) {
            return List.of();
        }

        @Override
        public void receive(long tag, CopyKind kind, List<ConnectionEntry> copies) {
            received.addAll(copies);
        }

        @Override
        public void send(Replication replication, CopyKind kind, List<ConnectionEntry> copies) {
            throw new AssertionError("a merge sends no copies");
        }

        @Override
        public void delete(List<ConnectionEntry> entries) {
            deleted.addAll(entries);
        }
    }
}
