package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks {@link Invariant#LEASE_NEEDS_QUORUM}. A renewal writes twice: first its clock, then its grants. */
final class LeaseChecks {
    private record Renewal(int life, long number) {}

    private final SortedMap<NodeId, Renewal> started = new TreeMap<>();
    private final SortedMap<NodeId, Renewal> confirmed = new TreeMap<>();

    void onEvent(SimNode node, NodeEvent event) {
        if (event instanceof NodeEvent.LeaseConfirmed(long number, boolean passed) && passed) {
            var renewal = new Renewal(node.life(), number);
            if (renewal.equals(started.get(node.id))) {
                confirmed.put(node.id, renewal);
            }
        }
    }

    void onEffect(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.WriteLease write) {
            var renewal = new Renewal(node.life(), write.number());
            started.put(node.id, renewal);
            if (write.update() instanceof LeaseUpdate.Grants && !renewal.equals(confirmed.get(node.id))) {
                throw new InvariantViolation(
                        Invariant.LEASE_NEEDS_QUORUM,
                        "%s writes the grants of renewal %d without a successful read barrier"
                                .formatted(node.id, write.number()));
            }
        }
    }
}
