package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.ConntrackZones;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * How many connections a bridge's connection tracker remembers. Never asks for the connections themselves: that would stop all traffic.
 *
 * @param zones the node's zones
 * @param byZone counts of the zones that a handover, or a listener whose flows are remembered, has used since the start of the switch
 */
public record TrackedConnections(ConntrackZones zones, SortedMap<Integer, Long> byZone) {
    /** In one zone, which is that of a pool's TCP connections or of its UDP flows. What is beyond is not remembered. */
    public static final int MAX = 1 << 18;

    private static final Pattern ZONE = Pattern.compile("zone=(\\d{1,5}),limit=\\d{1,10},count=(\\d{1,10})");

    /** Copies the map. */
    public TrackedConnections {
        byZone = Collections.unmodifiableSortedMap(new TreeMap<>(byZone));
    }

    /** Takes the counts of a node without a configured zone range. */
    public TrackedConnections(SortedMap<Integer, Long> byZone) {
        this(new ConntrackZones.ByPoolId(), byZone);
    }

    /** Reads the answer to {@code dpctl/ct-get-limits}. */
    public static TrackedConnections parse(ConntrackZones zones, String shown) {
        var counts = new TreeMap<Integer, Long>();
        ZONE.matcher(shown)
                .results()
                .forEach(zone -> counts.put(Integer.valueOf(zone.group(1)), Long.valueOf(zone.group(2))));
        return new TrackedConnections(zones, counts);
    }

    /** Returns how many of a pool's it remembers; empty if it is not asked about them. */
    public Optional<Long> of(int pool, Protocol protocol) {
        return Optional.ofNullable(byZone.get(Handover.zone(zones, pool, protocol)));
    }
}
