package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.ConntrackZones;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The number of conntrack entries per zone. The entries themselves are never dumped, because that would stall all
 * traffic.
 *
 * @param zones the node's zones
 * @param byZone counts of the zones that a handover, or a listener with tracked flows, has used since the switch
 *     started
 */
public record TrackedConnections(ConntrackZones zones, SortedMap<Integer, Long> byZone) {
    /**
     * The entry limit of a zone, which holds a pool's TCP connections or its UDP flows. Further connections are not
     * tracked.
     */
    public static final int MAX = 1 << 18;

    /** The entry limit of each of the two source NAT zones, which all pools share. */
    public static final int SOURCE_NAT_MAX = 1 << 19;

    private static final Pattern ZONE = Pattern.compile("zone=(\\d{1,5}),limit=\\d{1,10},count=(\\d{1,10})");

    public TrackedConnections {
        byZone = Collections.unmodifiableSortedMap(new TreeMap<>(byZone));
    }

    /** Creates the counts of a node without a configured zone range. */
    public TrackedConnections(SortedMap<Integer, Long> byZone) {
        this(new ConntrackZones.ByPoolId(), byZone);
    }

    /** Parses the output of {@code dpctl/ct-get-limits}. */
    public static TrackedConnections parse(ConntrackZones zones, String output) {
        var counts = new TreeMap<Integer, Long>();
        ZONE.matcher(output)
                .results()
                .forEach(zone -> counts.put(Integer.valueOf(zone.group(1)), Long.valueOf(zone.group(2))));
        return new TrackedConnections(zones, counts);
    }

    /** Returns the number of source NAT connections; empty if the switch does not count them. */
    public Optional<Long> sourceNat() {
        return Optional.ofNullable(byZone.get(zones.clientSide()));
    }

    /** Returns a pool's number of entries for a protocol; empty if its zone is not in use. */
    public Optional<Long> of(int pool, Protocol protocol) {
        return Optional.ofNullable(byZone.get(Handover.zone(zones, pool, protocol)));
    }
}
