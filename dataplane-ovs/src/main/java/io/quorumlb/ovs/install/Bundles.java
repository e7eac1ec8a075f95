package io.quorumlb.ovs.install;

import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.SlotFlows;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * Divides a change into OpenFlow bundles. The userspace datapath forwards nothing while the switch commits a bundle, and
 * all nodes commit at the same time, so a long commit ends their BFD sessions.
 */
final class Bundles {
    /** Keeps each commit well below a BFD timeout. */
    static final int CLEANUP_FLOWS_MAX = 4_096;

    private Bundles() {}

    /**
     * Returns the bundles in commit order. The first changes the forwarding atomically. The others delete the slots of
     * removed slot sets, which no packet reaches any more.
     */
    static List<FlowDelta> of(FlowDelta delta) {
        if (delta.delete().size() <= CLEANUP_FLOWS_MAX) {
            return List.of(delta);
        }
        Set<FlowKey> deleted = new HashSet<>(delta.delete());
        Map<Boolean, List<FlowKey>> unreachable = delta.delete().stream()
                .collect(Collectors.partitioningBy(key -> SlotFlows.setOf(key)
                        .map(SlotSets::failCloseKey)
                        .filter(deleted::contains)
                        .isPresent()));
        List<FlowDelta> bundles = new ArrayList<>();
        bundles.add(new FlowDelta(
                delta.putGroups(), delta.add(), unreachable.getOrDefault(false, List.of()), delta.deleteGroups()));
        unreachable.getOrDefault(true, List.of()).stream()
                .gather(Gatherers.windowFixed(CLEANUP_FLOWS_MAX))
                .forEach(keys -> bundles.add(new FlowDelta(List.of(), keys)));
        return bundles;
    }
}
