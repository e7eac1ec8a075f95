package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.connection.ListenerHandover;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SegmentVip;
import io.quorumlb.ovs.pipeline.intent.SharedPorts;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reduces two intents to the VIPs that differ between them. The reduced intents differ in the same flows as the
 * complete ones, outside the changed pools.
 *
 * <p>Some flows exist while any listener needs them. Both reduced intents therefore keep one unchanged listener of each
 * {@linkplain #kind kind}. Its own flows are the same in both, and cancel out.
 */
final class VipDifference {
    private final SwitchIntent before;
    private final SwitchIntent after;
    private final SortedSet<IpAddress> vips = new TreeSet<>();
    private final SortedSet<Integer> pools = new TreeSet<>();

    /** The changed VIPs, and those of the unchanged listeners that are kept. */
    private final SortedSet<IpAddress> keptVips = new TreeSet<>();

    private final Set<Integer> keptListeners = new HashSet<>();

    /** Both intents must have the same segments, apart from their VIPs. */
    VipDifference(SwitchIntent before, SwitchIntent after, PoolDifference changedPools) {
        this.before = before;
        this.after = after;
        findChangedListeners(changedPools.modeChanged());
        before.segments()
                .forEach((name, segment) -> findChangedOwners(
                        segment, Objects.requireNonNull(after.segments().get(name))));
        List<SortedMap<Integer, List<ServedListener>>> sharing = List.of(sharingPorts(before), sharingPorts(after));
        findPools(sharing);
        keptVips.addAll(vips);
        // One pool with a shared member port brings the tables for all of them into use.
        sharing.forEach(ofIntent -> ofIntent.values().stream().limit(1).forEach(all -> all.forEach(this::keep)));
        keepOneOfEachKind();
    }

    /** Returns the pools that a listener of a changed VIP reaches, in either intent. */
    SortedSet<Integer> pools() {
        return pools;
    }

    /** Returns the earlier intent, reduced. */
    SwitchIntent before() {
        return reduce(before);
    }

    /** Returns the later intent, reduced. */
    SwitchIntent after() {
        return reduce(after);
    }

    @SuppressWarnings("ReferenceEquality") // Unchanged listeners are shared, and the record's method is slow.
    private void findChangedListeners(SortedSet<Integer> modeChanged) {
        Map<Integer, ServedListener> removed = new HashMap<>();
        before.listeners().forEach(listener -> removed.put(listener.id(), listener));
        for (ServedListener listener : after.listeners()) {
            ServedListener old = removed.get(listener.id());
            if ((old == listener || listener.equals(old))
                    && !modeChanged.contains(listener.poolId())
                    && before.filters().of(listener).equals(after.filters().of(listener))
                    && before.fragments().contains(listener.id())
                            == after.fragments().contains(listener.id())) {
                removed.remove(listener.id());
            } else {
                vips.add(listener.vip());
            }
        }
        removed.values().forEach(listener -> vips.add(listener.vip()));
    }

    private void findChangedOwners(SegmentPort old, SegmentPort now) {
        for (List<SegmentPort> pair : List.of(List.of(old, now), List.of(now, old))) {
            SegmentPort other = pair.getLast();
            pair.getFirst().vips().forEach((vip, ownership) -> {
                if (!ownership.equals(other.vips().get(vip))) {
                    vips.add(vip);
                }
            });
            pair.getFirst().yielded().stream()
                    .filter(vip -> !other.yielded().contains(vip))
                    .forEach(vips::add);
        }
    }

    /** Returns the listeners of each pool that has a shared member port. */
    private static SortedMap<Integer, List<ServedListener>> sharingPorts(SwitchIntent intent) {
        SortedMap<Integer, List<ServedListener>> reaching = new TreeMap<>();
        intent.pools().stream()
                .filter(pool -> pool.forwarding() == Forwarding.NAT)
                .map(ServedPool::id)
                .forEach(pool -> reaching.put(pool, new ArrayList<>()));
        for (ServedListener listener : reaching.isEmpty() ? List.<ServedListener>of() : intent.listeners()) {
            listener.pools().stream()
                    .map(reaching::get)
                    .filter(Objects::nonNull)
                    .forEach(listeners -> listeners.add(listener));
        }
        reaching.entrySet()
                .removeIf(pool -> !SharedPorts.exist(intent.pool(pool.getKey()).orElseThrow(), pool.getValue()));
        return reaching;
    }

    /** The listeners of a pool with a shared member port depend on each other, so their VIPs change together. */
    private void findPools(List<SortedMap<Integer, List<ServedListener>>> sharing) {
        int known;
        do {
            known = vips.size();
            for (SwitchIntent intent : List.of(before, after)) {
                intent.listeners().stream()
                        .filter(listener -> vips.contains(listener.vip()))
                        .forEach(listener -> pools.addAll(listener.pools()));
            }
            sharing.forEach(ofIntent -> ofIntent.forEach((pool, listeners) -> {
                if (pools.contains(pool)) {
                    listeners.forEach(listener -> vips.add(listener.vip()));
                }
            }));
        } while (vips.size() > known);
    }

    private void keepOneOfEachKind() {
        Set<List<Object>> kinds = new HashSet<>();
        for (ServedListener listener : after.listeners()) {
            if (!vips.contains(listener.vip()) && kinds.add(kind(listener))) {
                keep(listener);
            }
        }
        // A segment with any VIP has the tables for claims.
        after.segments()
                .values()
                .forEach(segment -> segment.vips().keySet().stream()
                        .filter(vip -> !vips.contains(vip))
                        .findFirst()
                        .ifPresent(keptVips::add));
    }

    private void keep(ServedListener listener) {
        keptListeners.add(listener.id());
        keptVips.add(listener.vip());
    }

    /** Returns every property of a listener that decides about a flow which listeners of several VIPs share. */
    private List<Object> kind(ServedListener listener) {
        boolean fragments = after.fragments().contains(listener.id());
        boolean sharesPool = listener.reachesOtherPools()
                ? !Collections.disjoint(listener.pools(), pools)
                : pools.contains(listener.poolId());
        return List.of(
                listener.forwarding(),
                after.forwardingOf(listener),
                after.returnsDirectly(listener),
                listener.connectionRate() > 0,
                listener.clientRate() > 0,
                after.slotFunctionOf(listener),
                listener.handover().map(ListenerHandover::previousFunction),
                after.portOf(listener.vip()).number(),
                after.overflowPortOf(listener.vip()),
                fragments,
                fragments || sharesPool
                        ? List.of(
                                listener.poolId(),
                                listener.reachesOtherPools() ? listener.pools() : List.of(),
                                listener.vip().family(),
                                listener.hash(),
                                listener.remembered(),
                                listener.whenEmpty() instanceof EmptyPolicy.Reject)
                        : List.of());
    }

    private SwitchIntent reduce(SwitchIntent intent) {
        SortedMap<String, SegmentPort> segments = new TreeMap<>(intent.segments());
        segments.replaceAll((_, segment) -> {
            SortedMap<IpAddress, SegmentVip> kept = new TreeMap<>();
            keptVips.forEach(vip -> kept.computeIfAbsent(vip, segment.vips()::get));
            return segment.withVips(kept);
        });
        return intent.with()
                .segments(segments)
                .listeners(intent.listeners().stream()
                        .filter(listener -> keptListeners.contains(listener.id()) || vips.contains(listener.vip()))
                        .toList())
                .build();
    }
}
