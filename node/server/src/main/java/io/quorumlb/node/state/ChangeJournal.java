package io.quorumlb.node.state;

import io.quorumlb.consensus.machine.state.ClusterChange;
import io.quorumlb.consensus.machine.state.ClusterChanges;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.WriteRecord;
import io.quorumlb.node.wire.ShownObjects;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * The recent changes of the committed state, by Raft log index. The log's thread writes; any number of readers follow
 * at their own pace without delaying it.
 *
 * <p>The journal is bounded and evicts the oldest entries. It lacks changes that the node loaded from a snapshot
 * instead of applying them entry by entry.
 */
public final class ChangeJournal {
    private static final int ENTRIES_MAX = 4096;
    private static final int CHANGES_MAX = 65_536;

    /**
     * For this long, clients' writes evict an entry only by {@link #CHANGES_MAX}, which is more than one caller's share
     * of the request IDs. So a caller that repeats a write cannot take a reconnecting watcher's position.
     */
    private static final long PROTECTED_MILLIS = 60_000;

    /**
     * The changes of one log entry.
     *
     * @param index the entry's index
     * @param revision the configuration revision after the entry
     * @param changes at least one
     * @param appliedMillis the time when this node applied the entry, in milliseconds since 1970
     * @param write its audit record; empty if the cluster made the change itself
     */
    public record Entry(
            long index, long revision, List<ClusterChange> changes, long appliedMillis, Optional<WriteRecord> write) {
        public Entry {
            changes = List.copyOf(changes);
        }
    }

    /**
     * The entries after an index.
     *
     * @param entries in log order
     * @param index the last index covered, whether or not that entry changed anything
     * @param revision the configuration revision at that index
     * @param complete false if some of the requested entries have been evicted
     * @param since the index before the oldest retained entry
     */
    public record Page(List<Entry> entries, long index, long revision, boolean complete, long since) {
        public Page {
            entries = List.copyOf(entries);
        }
    }

    private final LongSupplier clockMillis;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition appended = lock.newCondition();
    private final Deque<Entry> entries = new ArrayDeque<>();
    private volatile ClusterState last = ClusterState.empty();
    private long index;
    private long since;
    private int changes;

    /** The entries that the cluster made itself. They are the large ones, such as generations. */
    private int clusterEntries;

    /** Creates an empty journal. */
    public ChangeJournal() {
        this(System::currentTimeMillis);
    }

    ChangeJournal(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    /** Records the state after a log entry. */
    public void advanced(long at, ClusterState state) {
        lock.lock();
        try {
            if (at == index + 1) {
                List<ClusterChange> found = ClusterChanges.between(shown(last, state), shown(state, last));
                if (!found.isEmpty()) {
                    append(new Entry(at, state.revision(), found, clockMillis.getAsLong(), newWrite(last, state)));
                }
            } else {
                // A snapshot: the individual changes are unknown.
                entries.clear();
                changes = 0;
                clusterEntries = 0;
                since = at;
            }
            index = at;
            last = state;
            appended.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private static ClusterState shown(ClusterState state, ClusterState other) {
        return state.revision() == other.revision()
                ? state
                : state.withModel(ShownObjects.changedSince(state.model(), other.model()));
    }

    private static Optional<WriteRecord> newWrite(ClusterState before, ClusterState after) {
        List<WriteRecord> earlier = before.requests().audit().records();
        return after.requests()
                .audit()
                .record(earlier.isEmpty() ? 1 : earlier.getLast().sequence() + 1);
    }

    private void append(Entry entry) {
        entries.addLast(entry);
        changes += entry.changes().size();
        clusterEntries += entry.write().isEmpty() ? 1 : 0;
        while (clusterEntries > ENTRIES_MAX
                || (changes > CHANGES_MAX && entries.size() > 1)
                || (entries.size() > ENTRIES_MAX
                        && entry.appliedMillis() - entries.getFirst().appliedMillis() > PROTECTED_MILLIS)) {
            Entry oldest = entries.removeFirst();
            clusterEntries -= oldest.write().isEmpty() ? 1 : 0;
            changes -= oldest.changes().size();
            since = oldest.index();
        }
    }

    /** Returns the state after the last recorded entry; never blocks. */
    public ClusterState latest() {
        return last;
    }

    /** Returns the revision after the last recorded entry; never blocks. */
    public long revision() {
        return last.revision();
    }

    /** Returns the index of the last recorded entry. */
    public long index() {
        lock.lock();
        try {
            return index;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the entries after an index, waiting until there is one or the time is up.
     *
     * @param after the last index that the reader has seen
     * @param limit the longest wait
     */
    public Page after(long after, Duration limit) throws InterruptedException {
        long left = limit.toNanos();
        lock.lockInterruptibly();
        try {
            while (after >= since && (entries.isEmpty() || entries.getLast().index() <= after) && left > 0) {
                left = appended.awaitNanos(left);
            }
            List<Entry> found = new ArrayList<>();
            for (Entry entry : entries.reversed()) {
                if (entry.index() <= after) {
                    break;
                }
                found.add(entry);
            }
            return new Page(found.reversed(), Math.max(index, after), last.revision(), after >= since, since);
        } finally {
            lock.unlock();
        }
    }
}
