package io.quorumlb.node.core.gossip.state;

import java.util.Comparator;

/**
 * The key of one entry of a node's record.
 *
 * @param kind {@link #NODE}, {@link #POOL}, {@link #MEMBER} or {@link #COUNTS}; a later version may add kinds, which this one stores and
 *     relays
 * @param id the ID of the pool or member; 0 for the node itself
 */
public record EntryKey(int kind, int id) implements Comparable<EntryKey> {
    /** The node's own report. */
    public static final int NODE = 1;
    /** A pool report. */
    public static final int POOL = 2;
    /** A member observation. */
    public static final int MEMBER = 3;
    /** The open connections of a pool's members. */
    public static final int COUNTS = 4;

    private static final Comparator<EntryKey> ORDER =
            Comparator.comparingInt(EntryKey::kind).thenComparingInt(EntryKey::id);

    /** Checks that kind and ID are not negative. */
    public EntryKey {
        if (kind < 0 || id < 0) {
            throw new IllegalArgumentException("entry kind %d and ID %d must not be negative".formatted(kind, id));
        }
    }

    public static EntryKey node() {
        return new EntryKey(NODE, 0);
    }

    public static EntryKey pool(int id) {
        return new EntryKey(POOL, id);
    }

    public static EntryKey member(int id) {
        return new EntryKey(MEMBER, id);
    }

    public static EntryKey counts(int poolId) {
        return new EntryKey(COUNTS, poolId);
    }

    @Override
    public int compareTo(EntryKey other) {
        return ORDER.compare(this, other);
    }
}
