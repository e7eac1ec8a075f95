package io.quorumlb.ovs.pipeline.counter;

import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.EntryCounts;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The number of connections that a switch tracks.
 *
 * @param zones the node's zones
 * @param byZone the entries of each zone that has a limit, which only the userspace datapath sets
 * @param usage how full the connection table is; empty if it has no known limit
 * @param swept the counts of the sweep; empty without a replicated connection table
 */
public record TrackedConnections(
        ConntrackZones zones, SortedMap<Integer, Long> byZone, Optional<Usage> usage, Optional<Swept> swept) {
    /**
     * The entry limit of a zone that has no limit of its own below.
     */
    public static final int MAX = 1 << 18;

    /** The entry limit of the source NAT connections of all pools, with the other nodes' copies. */
    public static final int SOURCE_NAT_MAX = 1 << 19;

    /** The entry limit of a shard of the connection table. It bounds the pause in which the switch lists the shard. */
    public static final int SHARD_MAX = 1 << 15;

    /** The capacity of the connection table on the userspace datapath. */
    public static final int TABLE_MAX = SHARD_MAX * ConntrackZones.SHARDS;

    private static final Pattern ZONE = Pattern.compile("zone=(\\d{1,5}),limit=(\\d{1,10}),count=(\\d{1,10})");

    /**
     * How full the connection table is.
     *
     * @param capacity its entry limit
     * @param fullest the entries divided by the limit, in the zone in which that is highest
     */
    public record Usage(long capacity, double fullest) {}

    /**
     * The counts of the sweep.
     *
     * @param repeated the number of entries repeated to the peers since the controller started
     * @param clients the number of clients of each pool with client affinity, by pool ID
     */
    public record Swept(EntryCounts counts, long repeated, SortedMap<Integer, Integer> clients) {
        public Swept {
            clients = Collections.unmodifiableSortedMap(new TreeMap<>(clients));
        }
    }

    public TrackedConnections {
        byZone = Collections.unmodifiableSortedMap(new TreeMap<>(byZone));
    }

    /** Creates the counts of a node without a configured zone range. */
    public TrackedConnections(SortedMap<Integer, Long> byZone) {
        this(new ConntrackZones.Unconfigured(), byZone, Optional.empty(), Optional.empty());
    }

    /** Parses the output of {@code dpctl/ct-get-limits}. */
    public static TrackedConnections parse(ConntrackZones zones, String output) {
        var counts = new TreeMap<Integer, Long>();
        List<Integer> shards = zones.table(DatapathType.NETDEV);
        long capacity = 0;
        double fullest = 0;
        for (MatchResult line : ZONE.matcher(output).results().toList()) {
            int zone = Integer.parseInt(line.group(1));
            long limit = Long.parseLong(line.group(2));
            long count = Long.parseLong(line.group(3));
            counts.put(zone, count);
            capacity += shards.contains(zone) ? limit : 0;
            if (limit > 0 && (shards.contains(zone) || zone == zones.established() || zone == zones.clientSide())) {
                fullest = Math.max(fullest, (double) count / limit);
            }
        }
        return new TrackedConnections(
                zones,
                counts,
                capacity == 0 ? Optional.empty() : Optional.of(new Usage(capacity, fullest)),
                Optional.empty());
    }

    /** Returns the free entries of the fullest zone in the output of {@code dpctl/ct-get-limits}. A limit of 0 is none. */
    public static long parseRoom(String output) {
        return ZONE.matcher(output)
                .results()
                .filter(line -> Long.parseLong(line.group(2)) > 0)
                .mapToLong(line -> Long.parseLong(line.group(2)) - Long.parseLong(line.group(3)))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns these counts with another usage. */
    public TrackedConnections with(Usage other) {
        return new TrackedConnections(zones, byZone, Optional.of(other), swept);
    }

    /** Returns these counts with those of the sweep. */
    public TrackedConnections with(Swept other) {
        return new TrackedConnections(zones, byZone, usage, Optional.of(other));
    }

    /** Returns {@link Usage#fullest}; 0 if it is unknown, or there is no replicated connection table. */
    public double fullest() {
        return swept.isEmpty() ? 0 : usage.map(Usage::fullest).orElse(0.0);
    }

    /** Returns the number of source NAT connections; empty if the switch does not count them. */
    public Optional<Long> sourceNat() {
        return Optional.ofNullable(byZone.get(zones.clientSide()));
    }

    /** Returns a pool's number of entries for a protocol; empty if it has not been tracked. */
    public Optional<Long> of(int pool, Protocol protocol) {
        return swept.flatMap(table -> table.counts().of(pool, protocol));
    }
}
