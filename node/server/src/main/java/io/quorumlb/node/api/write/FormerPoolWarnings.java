package io.quorumlb.node.api.write;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.net.Forwarding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds the listeners that lose connections in a pool although the cluster uses the connection table. */
final class FormerPoolWarnings {
    private FormerPoolWarnings() {}

    /** Returns one message per listener and pool. A change of the forwarding mode has its own warning. */
    static List<String> between(ClusterState before, ClusterState after) {
        SortedSet<Integer> changed = new TreeSet<>(
                after.model().listeners().changedSince(before.model().listeners()));
        changed.addAll(
                after.handovers().listeners().changedSince(before.handovers().listeners()));
        List<String> warnings = new ArrayList<>();
        for (int id : changed) {
            Listener old = before.model().listeners().get(id);
            Listener listener = after.model().listeners().get(id);
            if (old == null || listener == null || !old.vip().equals(listener.vip())) {
                continue;
            }
            SortedSet<Integer> left = poolsInUse(before, old);
            left.removeAll(poolsInUse(after, listener));
            for (int pool : left) {
                reason(before, after, after.servingPool(listener), pool)
                        .ifPresent(reason -> warnings.add("listener %s loses its remaining connections in pool %s, %s"
                                .formatted(
                                        listener.name(),
                                        before.model()
                                                .pools()
                                                .find(pool)
                                                .orElseThrow()
                                                .name(),
                                        reason)));
            }
        }
        return Collections.unmodifiableList(warnings);
    }

    private static SortedSet<Integer> poolsInUse(ClusterState state, Listener listener) {
        SortedSet<Integer> pools = new TreeSet<>(List.of(state.servingPool(listener)));
        state.handovers().listeners().find(listener.id()).ifPresent(change -> pools.addAll(change.pools()));
        return pools;
    }

    private static Optional<String> reason(ClusterState before, ClusterState after, int serving, int left) {
        if (before.membersWithConnections(left).isEmpty()) {
            return Optional.empty();
        }
        if (!after.model().pools().containsKey(left)) {
            return Optional.of("which is deleted");
        }
        Forwarding mode = before.model().forwardingOf(left);
        if (after.model().forwardingOf(left) != mode
                || after.model().forwardingOf(serving) != mode
                || after.membersWithConnections(left).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                after.usesConnectionTable(left) && after.usesConnectionTable(serving)
                        ? "because the switches could not tell that pool's replies from others, or it has members of another address family"
                        : "because a handover from before the upgrade is still running");
    }
}
