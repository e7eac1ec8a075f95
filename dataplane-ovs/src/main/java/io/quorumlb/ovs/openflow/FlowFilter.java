package io.quorumlb.ovs.openflow;

import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Selects flows by table, cookie and match.
 *
 * @param table 0..254, or 255 for all tables
 * @param value required cookie bits under the mask
 * @param mask cookie bits to compare; 0 matches every flow
 * @param match selects the flows with this match or a more specific one
 */
public record FlowFilter(int table, long value, long mask, Match match) {
    /** Matches every flow, ours or foreign. */
    public static final FlowFilter ANY = new FlowFilter(0, 0);

    /**
     * Together match every flow outside the {@linkplain FlowKey#isTransient transient} tables. OpenFlow cannot exclude a table. The last table is
     * internal to Open vSwitch.
     */
    public static final List<FlowFilter> WITHOUT_CLIENTS = IntStream.range(0, FlowKey.TABLE_MAX)
            .filter(table -> !FlowKey.isTransient(table))
            .mapToObj(table -> new FlowFilter(table, 0, 0))
            .toList();

    /** Creates a filter for all tables. */
    public FlowFilter(long value, long mask) {
        this(Wire.OFPTT_ALL, value, mask);
    }

    /** Creates a filter for any match. */
    public FlowFilter(int table, long value, long mask) {
        this(table, value, mask, Match.of());
    }
}
