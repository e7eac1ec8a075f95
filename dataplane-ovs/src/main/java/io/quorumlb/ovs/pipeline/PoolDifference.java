package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds the pools whose flows may differ between two intents that differ only in their pools. */
final class PoolDifference {
    private PoolDifference() {}

    /** A member's location. The port matters because a shared port brings further tables into use. */
    private record MemberLocation(String segment, IpAddress address, int port) {}

    /** See {@link Pipeline#changedPools}. */
    @SuppressWarnings("ReferenceEquality") // Unchanged pools are shared, and the record's method is slow.
    static Optional<SortedSet<Integer>> between(SwitchIntent before, SwitchIntent after) {
        SortedSet<Integer> changed = new TreeSet<>();
        SortedSet<Integer> restructured = new TreeSet<>();
        int old = 0;
        int now = 0;
        // Pools that are out of order count as removed and added.
        while (old < before.pools().size() || now < after.pools().size()) {
            int order = Integer.compare(idAt(before, old), idAt(after, now));
            if (order != 0) {
                restructured.add(order < 0 ? idAt(before, old++) : idAt(after, now++));
                continue;
            }
            ServedPool one = before.pools().get(old++);
            ServedPool other = after.pools().get(now++);
            if (one != other && !one.equals(other)) {
                (hasSameStructure(one, other) ? changed : restructured).add(one.id());
            }
        }
        if (restructured.isEmpty()) {
            return Optional.of(changed);
        }
        changed.add(0);
        changed.addAll(restructured);
        // The flows of a listener with a fallback or a handover depend on the structure of all its pools.
        boolean coupled = after.listeners().stream()
                .anyMatch(listener -> listener.reachesOtherPools()
                        && listener.pools().stream().anyMatch(restructured::contains));
        return coupled ? Optional.empty() : Optional.of(changed);
    }

    private static int idAt(SwitchIntent intent, int index) {
        return index < intent.pools().size() ? intent.pools().get(index).id() : Integer.MAX_VALUE;
    }

    /** Compares the inputs of the flows of no pool: a mode's shared flows, and the announcements of member addresses. */
    private static boolean hasSameStructure(ServedPool one, ServedPool other) {
        return one.forwarding() == other.forwarding()
                && one.affinity().isPresent() == other.affinity().isPresent()
                && locations(one).equals(locations(other));
    }

    private static List<MemberLocation> locations(ServedPool pool) {
        return pool.members().stream()
                .map(member -> new MemberLocation(member.segment(), member.address(), member.port()))
                .toList();
    }
}
