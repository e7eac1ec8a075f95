package io.quorumlb.ovs.install;

import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.SlotFlows;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * Divides a change into OpenFlow bundles. The userspace datapath forwards nothing while the switch commits a bundle, and
 * all nodes commit at the same time, so a long commit ends their BFD sessions.
 *
 * @param cleanupMax the number of unreachable slots that one bundle deletes
 * @param relabelledMax the number of cookies that one bundle replaces
 */
public record Bundles(int cleanupMax, int relabelledMax) {
    /** Keeps each commit well below a BFD timeout. */
    static final int CLEANUP_FLOWS_MAX = 4_096;

    /** Replacing a flow costs the switch more than deleting one. */
    static final int RELABELLED_FLOWS_MAX = 512;

    static final Bundles STANDARD = new Bundles(CLEANUP_FLOWS_MAX, RELABELLED_FLOWS_MAX);

    /**
     * Returns the bundles in commit order. The first changes the forwarding atomically. The others change no
     * forwarding: they delete the slots of removed slot sets, which no packet reaches any more, or replace cookies.
     *
     * @param installed our flows before the change; none if they are unknown
     */
    public List<FlowDelta> of(FlowDelta delta, FlowSet installed) {
        Set<FlowKey> unreachable = unreachable(delta, installed);
        Set<FlowKey> relabelled = relabelled(delta, installed);
        if (unreachable.isEmpty() && relabelled.isEmpty()) {
            return List.of(delta);
        }
        List<FlowDelta> bundles = new ArrayList<>();
        bundles.add(new FlowDelta(
                delta.putGroups(),
                delta.add().stream()
                        .filter(flow -> !relabelled.contains(flow.key()))
                        .toList(),
                delta.delete().stream()
                        .filter(key -> !unreachable.contains(key))
                        .toList(),
                delta.deleteGroups()));
        delta.delete().stream()
                .filter(unreachable::contains)
                .gather(Gatherers.windowFixed(cleanupMax))
                .forEach(keys -> bundles.add(new FlowDelta(List.of(), keys)));
        delta.add().stream()
                .filter(flow -> relabelled.contains(flow.key()))
                .gather(Gatherers.windowFixed(relabelledMax))
                .forEach(flows -> bundles.add(new FlowDelta(flows, List.of())));
        bundles.removeIf(FlowDelta::isEmpty);
        return Collections.unmodifiableList(bundles);
    }

    /** A set is removed with its fail-close flow. After an interrupted change, that flow is already gone. */
    private Set<FlowKey> unreachable(FlowDelta delta, FlowSet installed) {
        if (delta.delete().size() <= cleanupMax) {
            return Set.of();
        }
        Set<FlowKey> deleted = new HashSet<>(delta.delete());
        Set<FlowKey> added = delta.add().stream().map(Flow::key).collect(Collectors.toSet());
        Map<FlowKey, Boolean> gone = new HashMap<>();
        Predicate<FlowKey> goneBefore =
                key -> !installed.isEmpty() && !installed.containsKey(key) && !added.contains(key);
        return delta.delete().stream()
                .filter(key -> SlotFlows.setOf(key)
                        .map(SlotSets::failCloseKey)
                        .filter(failClose ->
                                deleted.contains(failClose) || gone.computeIfAbsent(failClose, goneBefore::test))
                        .isPresent())
                .collect(Collectors.toSet());
    }

    /** Returns the keys of the flows of no pool that only get another cookie. */
    private Set<FlowKey> relabelled(FlowDelta delta, FlowSet installed) {
        if (delta.add().size() <= relabelledMax) {
            return Set.of();
        }
        FlowMap<InstalledFlow> shared = installed.pool(0).others();
        return delta.add().stream()
                .filter(flow -> {
                    InstalledFlow old = Cookie.pool(flow.cookie()) == 0 ? shared.get(flow.key()) : null;
                    return old != null
                            && old.flow().equals(new Flow(flow.key(), old.flow().cookie(), flow.instructions()));
                })
                .map(Flow::key)
                .collect(Collectors.toSet());
    }
}
