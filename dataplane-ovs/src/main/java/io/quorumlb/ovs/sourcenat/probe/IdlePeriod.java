package io.quorumlb.ovs.sourcenat.probe;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import java.util.BitSet;

/**
 * Remembers the older connections that have had a fresh copy since a time, in 1 MB at most. After a hash collision, an idle
 * connection counts as active for this period; the next one has another hash.
 */
final class IdlePeriod {
    private static final int HASH_BITS = 23;
    private static final int GOLDEN_RATIO = 0x9e37_79b9;

    private final int since;
    private final BitSet active = new BitSet();

    /** Starts the period at a stamp. */
    IdlePeriod(int since) {
        this.since = since;
    }

    void onCopy(NatCopy copy) {
        if (copy.fresh() && copy.stamp() - since < 0) {
            active.set(index(copy.request()));
        }
    }

    boolean wasIdle(ClientSide client) {
        return client.stamp() - since < 0 && !active.get(index(client.request()));
    }

    private int index(Tuple request) {
        return (request.hashCode() * (since * GOLDEN_RATIO | 1)) >>> (Integer.SIZE - HASH_BITS);
    }
}
