package io.quorumlb.ovs.install;

import static io.quorumlb.net.Protocol.TCP;
import static io.quorumlb.net.Protocol.UDP;
import static io.quorumlb.ovs.connection.TestEntries.LIVE;
import static io.quorumlb.ovs.connection.TestEntries.POOL;
import static io.quorumlb.ovs.connection.TestEntries.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.connection.SweepRules;
import io.quorumlb.ovs.connection.SweepRules.Relevance;
import io.quorumlb.ovs.connection.TestEntries.Rules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConnectionSweeperTest {
    private static final int PARTS = 4;
    private static final SweepRules NOTHING_TRACKED = new Rules(false, Relevance.OBSOLETE);

    private final List<ConnectionEntry> entries = new ArrayList<>();
    private final List<String> calls = new ArrayList<>();
    private Duration now = Duration.ZERO;
    private Duration readTime = Duration.ZERO;
    private int reads;
    private boolean sendFails;
    private final ConnectionSweeper sweeper = new ConnectionSweeper(new FakeTable(), () -> now.toNanos());

    @Test
    void emptyTableIsReadOnceWhileNothingIsTracked() throws DatapathException {
        passes(10, NOTHING_TRACKED);
        assertEquals(PARTS, reads);
        passes(2, Rules.CURRENT);
        assertEquals(3 * PARTS, reads);
    }

    @Test
    void sweepGoesOnUntilTheObsoleteEntriesAreGone() throws DatapathException {
        entries.add(entry(TCP, 2, LIVE));
        passes(1, Rules.CURRENT);
        assertEquals(Optional.of(1L), sweeper.counts().of(POOL, TCP));
        passes(10, NOTHING_TRACKED);
        assertEquals(List.of("send RESTORE", "delete"), calls);
        assertEquals(Optional.of(0L), sweeper.counts().of(POOL, TCP));
        assertEquals(0, sweeper.counts().total());
        int before = reads;
        passes(10, NOTHING_TRACKED);
        assertEquals(before, reads);
    }

    @Test
    void expiredCopyIsClosedBeforeItIsDeleted() throws DatapathException {
        entries.add(entry(TCP, 2, ConnectionEntry.ESTABLISHED));
        passes(500, Rules.CURRENT);
        assertEquals(List.of("receive CLOSE", "delete"), calls);
    }

    @Test
    void periodGrowsWithTheListingTimeUnlessUdpCopiesDependOnIt() throws DatapathException {
        assertEquals(Duration.ofSeconds(10), passes(1, Rules.CURRENT));
        readTime = Duration.ofMillis(500);
        assertEquals(Duration.ofSeconds(50), passes(1, Rules.CURRENT));
        entries.add(entry(UDP, 8, LIVE));
        assertEquals(Duration.ofSeconds(15), passes(1, Rules.CURRENT));
        readTime = Duration.ofSeconds(3);
        assertEquals(Duration.ofSeconds(24), passes(1, Rules.CURRENT));
    }

    @Test
    void failedRepeatIsMadeInTheNextPass() throws DatapathException {
        entries.add(entry(TCP, 8, LIVE));
        sendFails = true;
        assertThrows(DatapathException.class, () -> sweeper.step(Rules.CURRENT));
        sendFails = false;
        passes(2, Rules.CURRENT);
        assertEquals(List.of("send RESTORE"), calls);
        assertEquals(1, sweeper.repeated());
    }

    /** Returns the time that the passes took. */
    private Duration passes(int count, SweepRules rules) throws DatapathException {
        Duration start = now;
        for (int step = 0; step < count * PARTS; step++) {
            Duration delay = sweeper.step(rules);
            now = now.plus(delay);
        }
        return now.minus(start);
    }

    private final class FakeTable implements ConnectionTable {
        @Override
        public int parts() {
            return PARTS;
        }

        @Override
        public List<StoredEntry> read(int part) {
            reads++;
            now = now.plus(readTime);
            return entries.stream()
                    .filter(entry -> entry.part(PARTS) == part)
                    .map(entry -> new StoredEntry(entry, 86_400 - (int) now.toSeconds()))
                    .toList();
        }

        @Override
        public List<StoredClient> clients(int pool) {
            return List.of();
        }

        @Override
        public void receive(long tag, CopyKind kind, List<ConnectionEntry> copies) {
            copies.forEach(_ -> calls.add("receive " + kind));
        }

        @Override
        public void send(Replication replication, CopyKind kind, List<ConnectionEntry> copies)
                throws DatapathException {
            if (sendFails && !copies.isEmpty()) {
                throw new DatapathException(DatapathException.Outcome.UNREACHABLE, "no response");
            }
            copies.forEach(_ -> calls.add("send " + kind));
        }

        @Override
        public void delete(List<ConnectionEntry> deleted) {
            deleted.forEach(_ -> calls.add("delete"));
            entries.removeAll(deleted);
        }
    }
}
