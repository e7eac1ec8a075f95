package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.Frontends;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PrefixList;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.SlotMappingChange.Held;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.PrefixSet;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.install.state.IntentParts;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.network.AttachmentCheck;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.claim.YieldFlows;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SourceFilters;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Computes the desired switch state from the committed state and this node's network state. */
public final class SwitchIntents {
    private SwitchIntents() {}

    /**
     * Advances {@code built} and {@code serving} to the committed generations that can be installed.
     *
     * @param scope the pools whose result may have changed since the last call, including deleted pools
     */
    public static void updateServedPools(StepContext step, SortedSet<Integer> scope) {
        IdMap<BuiltTable> built = step.datapath().built();
        IdMap<ServedPool> serving = step.datapath().serving();
        SortedMap<Integer, MacAddress> installedMacs = step.datapath().serving().isEmpty()
                ? step.datapath()
                        .snapshot()
                        .map(snapshot -> ReadBack.memberMacs(snapshot.flowsWithoutSlots()))
                        .orElse(new TreeMap<>())
                : new TreeMap<>();
        SortedMap<Integer, Defect> unbuilt =
                new TreeMap<>(step.datapath().quarantine().unbuilt());
        SortedSet<Integer> outdated = new TreeSet<>(step.datapath().parts().outdatedPools());
        outdated.removeAll(scope);
        SortedSet<Integer> awaitingGrant = LeaseIntent.awaitingGrant(step.log().cluster(), step.datapath());
        for (int poolId : scope) {
            Optional<PoolGeneration> generation = step.log().cluster().generation(poolId);
            Pool pool = step.log().cluster().model().pools().get(poolId);
            Optional<BuiltTable> old = built.find(poolId);
            built = built.without(poolId);
            boolean failedBefore = unbuilt.remove(poolId) != null;
            step.markDirtyIf(failedBefore);
            if (pool == null) {
                serving = serving.without(poolId);
            } else if (generation.isPresent()) {
                try {
                    BuiltTable table = old.filter(known -> known.generation().equals(generation.get()))
                            .orElseGet(() -> BuiltTable.of(generation.get()))
                            .withUpgrade(pool.upgrade())
                            .withDeleted(step.log().cluster());
                    Optional<ServedPool> before = Optional.ofNullable(serving.get(poolId));
                    ServedPool now = served(step, table, before, installedMacs);
                    if (!table.asExpected() || !withoutMac(now, table).isEmpty() || awaitingGrant.contains(poolId)) {
                        outdated.add(poolId);
                    } else if (!before.equals(Optional.of(now))) {
                        serving = serving.with(poolId, now);
                    }
                    built = built.with(poolId, table);
                    // The leader waits for this digest.
                    step.markDirtyIf(table.upgradeTable().isPresent());
                } catch (RuntimeException e) {
                    // The pool keeps forwarding with its previous generation.
                    Defect defect = Defect.of(Defect.Scope.POOL, poolId, "slot table computation", e);
                    unbuilt.put(poolId, defect);
                    if (!failedBefore) {
                        Containment.logDefect(step, defect);
                    }
                }
            }
        }
        step.setTables(built, serving);
        step.setIntentParts(step.datapath()
                .parts()
                .withOutdatedPools(outdated)
                .withPoolsWithDeleted(DeletedMembers.updatePools(
                        step.datapath().parts().poolsWithDeleted(),
                        scope,
                        step.log().cluster().model(),
                        serving)));
        step.setUnbuilt(unbuilt);
    }

    /** Returns the eligible members that have no MAC address. */
    public static List<ServedMember> withoutMac(ServedPool pool, BuiltTable table) {
        return pool.members().stream()
                .filter(member -> member.mac().isEmpty())
                .filter(member -> table.generation()
                        .member(member.id())
                        .filter(configured -> configured.effectiveWeight() > 0)
                        .isPresent())
                .toList();
    }

    /** Returns the pool as it would be served with the built table. */
    public static ServedPool served(
            StepContext step,
            BuiltTable table,
            Optional<ServedPool> before,
            SortedMap<Integer, MacAddress> installedMacs) {
        PoolGeneration generation = table.generation();
        SortedMap<Integer, TableMember> deleted = table.deleted();

        List<ServedMember> members = Stream.concat(
                        generation.members().stream()
                                .filter(member -> !deleted.containsKey(member.id()) && !isRetired(step, member)),
                        deleted.values().stream())
                .map(member -> member(step, member, before, installedMacs))
                .toList();

        return new ServedPool(
                generation.poolId(),
                generation.number(),
                table.digest(),
                table.table(),
                members,
                FailOpenTable.table(step.log().cluster(), generation, before),
                step.log().cluster().empty(generation.poolId()) ? PoolStatus.EMPTY : PoolStatus.SERVING,
                step.log().cluster().model().forwardingOf(generation.poolId()),
                TrackingIntents.pool(step.log().cluster(), generation),
                generation.primacy().isPresent());
    }

    /**
     * A retired member without connections only keeps its position in the base table. Its address may be in use
     * elsewhere.
     */
    private static boolean isRetired(StepContext step, TableMember member) {
        Member configured = step.log().cluster().model().members().get(member.id());
        return configured != null && configured.retired() && member.effectiveWeight() == 0;
    }

    /** Falls back to the MAC address read from the switch until neighbour resolution provides one. */
    private static ServedMember member(
            StepContext step,
            TableMember member,
            Optional<ServedPool> before,
            SortedMap<Integer, MacAddress> installedMacs) {
        IpAddress address = member.key().address();
        Optional<Segment> located = segment(step, member);
        String segment = located.map(Segment::name).orElse("");
        IpAddress nextHop = located.map(known -> known.nextHop(address)).orElse(address);
        // Without an attachment to the segment no flow can reach the member, even if its MAC address is known.
        Optional<MacAddress> mac = Optional.ofNullable(
                        step.settings().segments().get(segment))
                .flatMap(attachment -> NeighbourResolution.localMac(step, attachment, nextHop)
                        .or(() -> step.neighbours().mac(attachment.interfaceName(), nextHop))
                        .or(() -> before.flatMap(pool -> pool.members().stream()
                                .filter(known -> known.id() == member.id())
                                .findFirst()
                                .flatMap(ServedMember::mac)))
                        .or(() -> Optional.ofNullable(installedMacs.get(member.id()))));
        return new ServedMember(member.id(), address, member.key().port(), segment, mac);
    }

    /**
     * Returns the member's segment. A member deleted since its generation is found by its address, or else it was behind
     * a router.
     */
    public static Optional<Segment> segment(StepContext step, TableMember member) {
        Model model = step.log().cluster().model();
        return model.members()
                .find(member.id())
                .flatMap(configured -> model.segments().find(configured.segmentId()))
                .or(() -> model.segmentOf(member.key().address()))
                .or(() -> model.segments().values().stream()
                        .filter(segment ->
                                segment.router(member.key().address().family()).isPresent())
                        .findFirst());
    }

    /** Returns the desired switch state; empty while a required port or interface is missing. */
    public static Optional<SwitchIntent> intent(StepContext step, SwitchSnapshot snapshot) {
        Optional<Port> uplink = port(step, snapshot, step.settings().uplink());
        if (uplink.isEmpty()) {
            return Optional.empty();
        }
        SortedMap<String, SegmentPort> segments = new TreeMap<>();
        for (Segment segment : step.log().cluster().model().segments().values()) {
            Attachment attachment = step.settings().segments().get(segment.name());
            if (attachment != null) {
                Optional<Port> port = port(step, snapshot, attachment);
                if (port.isEmpty()) {
                    return Optional.empty();
                }
                segments.put(
                        segment.name(),
                        SourceNatIntent.fill(
                                step,
                                snapshot,
                                segment,
                                attachment,
                                OwnershipIntents.segmentPort(
                                        port.get(),
                                        step.log().cluster(),
                                        segment,
                                        step.settings().self())));
            }
        }
        // The switch has learned these flows by itself. As part of the intent they are not repaired.
        segments.replaceAll((_, segment) -> segment.withYielded(YieldFlows.yielded(segment.vips(), snapshot)));
        SortedMap<IpFamily, IpAddress> routers =
                AttachmentCheck.nextHops(step.settings(), step.log().cluster().model());
        SortedMap<IpFamily, MacAddress> nextHops = new TreeMap<>();
        routers.forEach((family, router) -> step.neighbours()
                .mac(step.settings().uplink().interfaceName(), router)
                .or(() -> step.datapath().compared().flatMap(intent -> intent.nextHop(family)))
                .or(() -> step.datapath().verified().flatMap(intent -> intent.nextHop(family)))
                .or(() ->
                        Optional.ofNullable(ReadBack.nextHopMacs(snapshot.sharedFlows(PipelineTable.RETURN_EGRESS.id()))
                                .get(family)))
                .ifPresent(mac -> nextHops.put(family, mac)));
        List<ServedListener> listeners = updateListeners(step);
        return Optional.of(new SwitchIntent(
                uplink.get(),
                nextHops,
                segments,
                listeners,
                DeletedMembers.withoutConflicts(
                        step.log().cluster(),
                        step.datapath().serving(),
                        step.datapath().parts().poolsWithDeleted()),
                new TreeSet<>(routers.values()),
                step.log().cluster().slotFunction(),
                step.settings().datapath(),
                step.settings().conntrackZones(),
                step.datapath().parts().filters(),
                step.datapath().parts().fragments(),
                VipProbePaths.desired(step, snapshot, segments),
                TunnelIntents.desired(step, snapshot, segments),
                ReplicationPaths.desired(step, segments, listeners),
                LinkIntents.desired(step, snapshot, nextHops)));
    }

    /** Includes listeners whose pool cannot be served yet: it may still forward with the flows found in the switch. */
    private static List<ServedListener> updateListeners(StepContext step) {
        Model model = step.log().cluster().model();
        var moving = step.log().cluster().handovers().listeners();
        // Only a listener in a handover depends on which pools are served.
        var inputs = moving.isEmpty()
                ? DecisionInputs.of(model.listeners(), model.pools(), model.prefixLists())
                : DecisionInputs.of(
                        model.listeners(),
                        model.pools(),
                        model.prefixLists(),
                        moving,
                        step.datapath().serving());
        IntentParts parts = step.datapath().parts();
        if (!inputs.isSameAs(parts.listenerInputs())) {
            step.setIntentParts(parts.withListenerInputs(inputs)
                    .withFilters(filters(model))
                    .withFragments(model.listeners().values().stream()
                            .filter(Listener::fragments)
                            .map(Listener::id)
                            .collect(Collectors.toCollection(TreeSet::new)))
                    .withListeners(model.listeners().values().stream()
                            .map(listener -> served(step, listener))
                            .toList()));
        }
        return step.datapath().parts().listeners();
    }

    private static SourceFilters filters(Model model) {
        SortedMap<Integer, SourceFilters.Filter> listeners = new TreeMap<>();
        SortedMap<Integer, PrefixSet> lists = new TreeMap<>();
        Function<String, Integer> use = name -> {
            PrefixList list = model.prefixList(name).orElseThrow();
            lists.put(list.id(), list.prefixes());
            return list.id();
        };
        for (Listener listener : model.listeners().values()) {
            if (listener.filtersSources()) {
                listeners.put(
                        listener.id(),
                        new SourceFilters.Filter(
                                listener.allowList().map(use),
                                listener.denyList().map(use)));
            }
        }
        return new SourceFilters(listeners, lists);
    }

    /** Returns a listener as the switch must serve it. During step 1 of a change it keeps its former pool and hash. */
    public static ServedListener served(StepContext step, Listener listener) {
        Model model = step.log().cluster().model();
        Optional<Held> held = step.log()
                .cluster()
                .heldMapping(listener.id())
                .filter(mapping -> step.datapath().serving().containsKey(mapping.pool()));
        int poolId = held.map(Held::pool).orElse(listener.poolId());
        return new ServedListener(
                listener.id(),
                poolId,
                listener.vip(),
                listener.traffic(),
                held.map(Held::hash).orElseGet(() -> model.hashOf(listener)),
                listener.whenEmpty(),
                model.fallbackOf(listener).map(Pool::id).filter(fallback -> fallback != poolId),
                listener.affinity() == Affinity.REMEMBERED,
                listener.connectionRate(),
                listener.clientConnectionRate(),
                model.forwardingOf(listener.poolId()),
                TrackingIntents.listener(
                        step.log().cluster(), listener, step.datapath().serving()),
                Frontends.except(model, listener));
    }

    /** Returns the attachment's ports and addresses; empty while the switch or the kernel lacks them. */
    public static Optional<Port> port(StepContext step, SwitchSnapshot snapshot, Attachment attachment) {
        return port(step.network().view(), snapshot, attachment);
    }

    /** Returns an attachment's port; empty while the switch or the kernel lacks a part of it. */
    public static Optional<Port> port(Optional<NetworkView> network, SwitchSnapshot snapshot, Attachment attachment) {
        SwitchPort external = snapshot.ports().get(attachment.port());
        SwitchPort internal = snapshot.ports().get(attachment.interfaceName());
        Optional<InterfaceAddress> own = network.map(view -> view.interfaces().get(attachment.interfaceName()));
        if (external == null || own.isEmpty() || (internal == null && !attachment.shared())) {
            return Optional.empty();
        }
        return Optional.of(new Port(
                external.number(),
                internal == null || attachment.shared() ? OptionalInt.empty() : OptionalInt.of(internal.number()),
                own.get().mac(),
                own.get().addresses()));
    }
}
