package io.quorumlb.node.core.gossip.state;

import java.util.Comparator;

/**
 * The key of one entry of a node's record.
 *
 * @param kind {@link #NODE}, {@link #POOL}, {@link #MEMBER}, {@link #COUNTS} or {@link #HANDSHAKES}; a later version may add kinds, which this one stores and
 *     relays
 * @param id the ID of the pool, member or listener; 0 for the node itself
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
    /** The outcomes of a listener's handshakes. */
    public static final int HANDSHAKES = 5;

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

    public static EntryKey handshakes(int listenerId) {
        return new EntryKey(HANDSHAKES, listenerId);
    }

    /** Returns true if the entry has figures of traffic, which change often and call for no action at once. */
    public boolean isOfTraffic() {
        return kind == COUNTS || kind == HANDSHAKES;
    }

    @Override
    public int compareTo(EntryKey other) {
        return ORDER.compare(this, other);
    }
}
