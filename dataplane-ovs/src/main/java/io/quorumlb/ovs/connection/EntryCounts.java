package io.quorumlb.ovs.connection;

import io.quorumlb.net.Protocol;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The number of entries in the connection table, or in a part of it.
 *
 * @param total all entries
 * @param current the entries that the flows follow, including copies and recently closed connections
 */
public record EntryCounts(long total, SortedMap<Key, Long> current) {
    /** The counts of an empty table. */
    public static final EntryCounts NONE = new EntryCounts(0, new TreeMap<>());

    /** A pool ID and a protocol. */
    public record Key(int pool, Protocol protocol) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparingInt(Key::pool).thenComparing(Key::protocol);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    public EntryCounts {
        current = Collections.unmodifiableSortedMap(new TreeMap<>(current));
    }

    /** Returns a pool's count; empty if it has never had an entry of the protocol. */
    public Optional<Long> of(int pool, Protocol protocol) {
        return Optional.ofNullable(current.get(new Key(pool, protocol)));
    }

    /** Returns these counts after the counts of one part have changed. */
    public EntryCounts replacing(EntryCounts before, EntryCounts after) {
        SortedMap<Key, Long> next = new TreeMap<>(current);
        before.current.forEach((key, count) -> next.merge(key, -count, Long::sum));
        after.current.forEach((key, count) -> next.merge(key, count, Long::sum));
        return new EntryCounts(total - before.total + after.total, next);
    }
}
