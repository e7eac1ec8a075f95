package io.quorumlb.node.core.network;

import io.quorumlb.node.core.network.state.Neighbour;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.packet.NeighbourEntry;
import io.quorumlb.ovs.packet.NeighbourEntry.Lifetime;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;

/**
 * Keeps the members' entries in the kernel's neighbour table fresh. The kernel would otherwise check each about twice a
 * minute, and broadcast every second for each dead member. The entries are not permanent, so the kernel takes over when
 * the controller stops.
 */
final class KernelEntries {
    /** By default Linux trusts an entry for at least 15 s, and waits another 5 s before it sends a request. */
    private static final Duration PERIOD = Duration.ofSeconds(10);

    private KernelEntries() {}

    static void tick(StepContext step) {
        if (step.now.reached(step.neighbours().nextRenewal())) {
            step.setNeighbours(step.neighbours().withNextRenewal(step.now.plus(PERIOD)));
            write(step, step.neighbours().byKey(), Lifetime.RENEWED);
        }
    }

    /** Writes the learned MAC addresses in one effect. The host depends on its routers, so it checks those itself. */
    static void write(StepContext step, SortedMap<NeighbourKey, Neighbour> neighbours, Lifetime lifetime) {
        List<NeighbourEntry> entries = neighbours.entrySet().stream()
                .filter(entry -> entry.getValue().role() != Neighbour.Role.ROUTER
                        && entry.getValue().configured().isEmpty())
                .flatMap(entry -> entry
                        .getValue()
                        .learned()
                        .map(mac -> new NeighbourEntry(
                                entry.getKey().interfaceName(), entry.getKey().address(), mac, lifetime))
                        .stream())
                .toList();
        if (!entries.isEmpty()) {
            step.emit(new NodeEffect.CorrectNeighbour(entries));
        }
    }
}
