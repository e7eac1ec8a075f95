package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The pools that differ between two intents.
 *
 * @param changed all of them
 * @param restructured those that may also change flows of no pool: by their mode, affinity or member locations
 * @param modeChanged those that were added or removed, or have another forwarding mode
 */
record PoolDifference(SortedSet<Integer> changed, SortedSet<Integer> restructured, SortedSet<Integer> modeChanged) {
    /** A member's location. The port matters because a shared port brings further tables into use. */
    private record MemberLocation(String segment, IpAddress address, int port) {}

    @SuppressWarnings("ReferenceEquality") // Unchanged pools are shared, and the record's method is slow.
    static PoolDifference between(SwitchIntent before, SwitchIntent after) {
        SortedSet<Integer> changed = new TreeSet<>();
        SortedSet<Integer> restructured = new TreeSet<>();
        SortedSet<Integer> modeChanged = new TreeSet<>();
        int old = 0;
        int now = 0;
        // Pools that are out of order count as removed and added.
        while (old < before.pools().size() || now < after.pools().size()) {
            int order = Integer.compare(idAt(before, old), idAt(after, now));
            if (order != 0) {
                modeChanged.add(order < 0 ? idAt(before, old++) : idAt(after, now++));
                continue;
            }
            ServedPool one = before.pools().get(old++);
            ServedPool other = after.pools().get(now++);
            if (one.forwarding() != other.forwarding()) {
                modeChanged.add(one.id());
            } else if (one != other && !one.equals(other)) {
                (hasSameStructure(one, other) ? changed : restructured).add(one.id());
            }
        }
        restructured.addAll(modeChanged);
        changed.addAll(restructured);
        return new PoolDifference(changed, restructured, modeChanged);
    }

    private static int idAt(SwitchIntent intent, int index) {
        return index < intent.pools().size() ? intent.pools().get(index).id() : Integer.MAX_VALUE;
    }

    private static boolean hasSameStructure(ServedPool one, ServedPool other) {
        return one.affinity().isPresent() == other.affinity().isPresent()
                && locations(one).equals(locations(other));
    }

    private static List<MemberLocation> locations(ServedPool pool) {
        return pool.members().stream()
                .map(member -> new MemberLocation(member.segment(), member.address(), member.port()))
                .toList();
    }
}
