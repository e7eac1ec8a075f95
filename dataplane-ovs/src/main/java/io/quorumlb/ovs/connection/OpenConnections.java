package io.quorumlb.ovs.connection;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The open source NAT connections that one switch has. A TCP connection is open from its handshake until both ends have
 * closed it, or the member has and the client is silent. A UDP flow is open until it expires.
 *
 * @param counts without the keys that have no connection
 */
public record OpenConnections(SortedMap<Key, Count> counts) {
    /** The counts of a switch without connections. */
    public static final OpenConnections NONE = new OpenConnections(new TreeMap<>());

    /** A member ID and a listener ID. */
    public record Key(int member, int listener) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparingInt(Key::member).thenComparingInt(Key::listener);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * One switch's share of some connections.
     *
     * @param lasting the copied connections of the whole cluster, which every switch has
     * @param ownLasting those whose source address this node currently responds for
     * @param young the connections that are too young for a copy, which only this switch has
     */
    public record Count(long lasting, long ownLasting, long young) {
        public static final Count ZERO = new Count(0, 0, 0);

        /** Returns all connections that the switch has. Only the other nodes' young ones are missing. */
        public long known() {
            return lasting + young;
        }

        /** Returns the connections that are attributed to this node, and to no other. */
        public long attributed() {
            return ownLasting + young;
        }

        /** Adds other connections of the same switch. */
        public Count plus(Count other) {
            return new Count(lasting + other.lasting, ownLasting + other.ownLasting, young + other.young);
        }

        /**
         * Returns the cluster's total from several nodes' counts of the same connections. Unlike the sum of {@link
         * #attributed}, it is right while a node does not respond and while a source address moves.
         */
        public static long total(Collection<Count> nodes) {
            return nodes.stream().mapToLong(Count::lasting).max().orElse(0)
                    + nodes.stream().mapToLong(Count::young).sum();
        }
    }

    public OpenConnections {
        counts = Collections.unmodifiableSortedMap(new TreeMap<>(counts));
    }

    public Count of(int member, int listener) {
        return counts.getOrDefault(new Key(member, listener), Count.ZERO);
    }

    /** Returns a member's connections through all listeners. */
    public Count ofMember(int member) {
        return counts.subMap(new Key(member, Integer.MIN_VALUE), new Key(member, Integer.MAX_VALUE)).values().stream()
                .reduce(Count.ZERO, Count::plus);
    }
}
