package io.quorumlb.ovs.sourcenat.table;

import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.NatSwitch;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Tracks the free entries of the userspace datapath's two zones, because a packet-out into a full zone fails silently. */
final class ZoneRoom {
    private static final long SAMPLE_AGE_MAX = TimeUnit.SECONDS.toNanos(1);

    /** More than the switch's own packets take within {@link #SAMPLE_AGE_MAX}. Below it, each batch gets a new sample. */
    private static final long AMPLE = 1 << 17;

    /** Left to the packets that arrive between a sample and the packet-outs. */
    private static final long RESERVE = 256;

    private final NatSwitch bridge;
    private final List<Integer> zones;
    private final LongSupplier nanoTime;

    /** The last sample, less the connections that were created since. */
    private long free;

    private long sampledAt;

    ZoneRoom(NatSwitch bridge, ConntrackZones zones, LongSupplier nanoTime) {
        this.bridge = bridge;
        this.zones = List.of(zones.clientSide(), zones.memberSide());
        this.nanoTime = nanoTime;
    }

    /** Takes room for connections, and returns the number that fit. */
    int take(int connections) throws DatapathException {
        if (connections > 0 && (free < AMPLE || nanoTime.getAsLong() - sampledAt > SAMPLE_AGE_MAX)) {
            sampledAt = nanoTime.getAsLong();
            free = bridge.room(zones);
        }
        int taken = Math.clamp(free - RESERVE, 0, connections);
        free -= taken;
        return taken;
    }
}
