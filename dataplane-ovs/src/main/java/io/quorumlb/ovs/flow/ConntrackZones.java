package io.quorumlb.ovs.flow;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The conntrack zones that a node uses. Zones are local to a switch and appear in no message between nodes, so the
 * nodes of a cluster may differ in them.
 */
public sealed interface ConntrackZones {
    /** The highest zone that Open vSwitch has. */
    int ZONE_MAX = 65_535;

    /** The number of zones over which the userspace datapath spreads the connection table; a power of two. */
    int SHARDS = 32;

    /** Returns the zone below those of shared member ports. No flow uses it; it fixes the numbers of the others. */
    int reserved();

    /** Returns the zone of the TCP handshakes on a shared member port. */
    default int opening() {
        return reserved() + 1;
    }

    /** Returns the zone of the reply entries of shared member ports, for established connections and UDP flows. */
    default int established() {
        return reserved() + 2;
    }

    /** Returns the zone of source NAT connections between clients and VIPs. */
    int clientSide();

    /** Returns the zone of source NAT connections between source addresses and members. */
    default int memberSide() {
        return clientSide() - 1;
    }

    /** Returns the client side's zone for DNS and NTP flows with a short timeout. It lies below the {@link #spare} zones. */
    default int shortClientSide() {
        return admitted() - 2 * SHARDS - 1;
    }

    /** Returns the member side's zone for the same flows. */
    default int shortMemberSide() {
        return shortClientSide() - 1;
    }

    /** Returns the zone of the UDP flows that a listener's connection rate limit has admitted. */
    default int admitted() {
        return clientSide() - 2;
    }

    /**
     * Returns the zones of the connection table, which are consecutive and aligned to their number. The userspace
     * datapath stops forwarding while it lists a zone, so it gets many small ones. Linux lists all zones at once.
     */
    default List<Integer> table(DatapathType datapath) {
        int first = (admitted() - SHARDS) / SHARDS * SHARDS;
        return IntStream.range(first, first + (datapath == DatapathType.NETDEV ? SHARDS : 1))
                .boxed()
                .toList();
    }

    /** Returns the zone of the health checks that pass through a tunnel. */
    default int probes() {
        return table(DatapathType.SYSTEM).getFirst() - 1;
    }

    /** Returns the zones whose entries must last for the pools' idle timeouts. */
    default List<Integer> connections(DatapathType datapath) {
        return Stream.concat(table(datapath).stream(), Stream.of(established(), memberSide(), clientSide()))
                .toList();
    }

    /** Returns the zones that are reserved for the alignment of the table and hold no entries. */
    default List<Integer> spare() {
        List<Integer> used = table(DatapathType.NETDEV);
        return IntStream.range(admitted() - 2 * SHARDS, admitted())
                .boxed()
                .filter(zone -> !used.contains(zone) && zone != probes())
                .toList();
    }

    /** Returns true if the node may use and flush the zone. */
    boolean contains(int zone);

    /** The layout of a node without a configured range: the highest zones. */
    record Unconfigured() implements ConntrackZones {
        @Override
        public int reserved() {
            return ZONE_MAX - 2;
        }

        @Override
        public int clientSide() {
            return reserved() - 1;
        }

        @Override
        public boolean contains(int zone) {
            return zone >= 1 && zone <= ZONE_MAX;
        }

        @Override
        public String toString() {
            return "1-" + ZONE_MAX;
        }
    }

    /**
     * A configured range. It starts with the three zones of shared member ports, and ends with those of the connection
     * table, rate limits and source NAT.
     *
     * @param first lowest zone, at least 1
     * @param last highest zone, at most 65535
     */
    record Range(int first, int last) implements ConntrackZones {
        private static final int SIZE_MIN = 100;

        /** Checks the bounds and the size. */
        public Range {
            if (first < 1 || last > ZONE_MAX || last - first + 1 < SIZE_MIN) {
                throw new IllegalArgumentException(
                        "'%d-%d': expected a range of at least %d zones within 1-%d, for example 40000-59999"
                                .formatted(first, last, SIZE_MIN, ZONE_MAX));
            }
        }

        /**
         * Parses {@code FIRST-LAST}.
         *
         * @throws IllegalArgumentException if the text is not a valid range
         */
        public static Range parse(String text) {
            if (!text.matches("[0-9]{1,9}-[0-9]{1,9}")) {
                throw new IllegalArgumentException(
                        "'%s': expected FIRST-LAST, for example 40000-59999".formatted(text));
            }
            int dash = text.indexOf('-');
            return new Range(Integer.parseInt(text.substring(0, dash)), Integer.parseInt(text.substring(dash + 1)));
        }

        @Override
        public int reserved() {
            return first;
        }

        @Override
        public int clientSide() {
            return last;
        }

        @Override
        public boolean contains(int zone) {
            return zone >= first && zone <= last;
        }

        @Override
        public String toString() {
            return first + "-" + last;
        }
    }
}
