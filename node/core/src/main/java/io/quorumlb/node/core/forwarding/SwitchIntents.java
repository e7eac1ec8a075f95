package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.Frontends;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PrefixList;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.SlotMappingChange.Held;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.PrefixSet;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.install.state.IntentParts;
import io.quorumlb.node.core.install.state.ReconcileInputs;
import io.quorumlb.node.core.install.state.SwitchComparison;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.network.AttachmentCheck;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.MemberMacs;
import io.quorumlb.node.core.network.state.NeighbourMacs;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.claim.YieldFlows;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SourceFilters;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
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
        MemberMacs macs = NeighbourResolution.memberMacs(step);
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
                    ServedPool now = FailOpenTable.inEmergency(
                            ServedPools.of(step.log().cluster(), macs, table, before, installedMacs),
                            generation.get(),
                            step.takeover().emergency().membersOf(poolId));
                    // Without a leader, no generation will take a member out that has not come back.
                    if (!table.asExpected()
                            || (!ServedPools.withoutMac(now, table).isEmpty() && !step.installsAlone())
                            || awaitingGrant.contains(poolId)) {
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

    /** Returns the node's current inputs. */
    public static ReconcileInputs inputs(StepContext step) {
        NodeSettings settings = step.settings();
        ClusterState cluster = step.log().cluster();
        return new ReconcileInputs(
                new ReconcileInputs.Settings(
                        settings.self(),
                        settings.uplink(),
                        AttachmentCheck.nextHops(settings, cluster.model()),
                        settings.segments(),
                        settings.datapath(),
                        settings.conntrackZones()),
                cluster,
                new NeighbourMacs(step.neighbours()),
                step.network().view(),
                step.datapath().dump().version(),
                step.datapath().table().filling(),
                step.installsAlone(),
                step.takeover().emergency().members(),
                step.datapath().table().deadReceivers(),
                LeaseIntent.awaitingGrant(cluster, step.datapath()));
    }

    /** Returns the desired switch state; empty while a required port or interface is missing. */
    public static Optional<SwitchIntent> intent(StepContext step, SwitchSnapshot snapshot) {
        updateListeners(step);
        SwitchState state = step.datapath();
        return intent(inputs(step), snapshot, state.built(), state.serving(), state.parts(), state.comparison());
    }

    private static Optional<SwitchIntent> intent(
            ReconcileInputs inputs,
            SwitchSnapshot snapshot,
            IdMap<BuiltTable> built,
            IdMap<ServedPool> serving,
            IntentParts parts,
            SwitchComparison earlier) {
        Optional<Port> uplink =
                port(inputs.network(), snapshot, inputs.settings().uplink());
        if (uplink.isEmpty()) {
            return Optional.empty();
        }
        SortedMap<String, SegmentPort> segments = new TreeMap<>();
        for (Segment segment : inputs.cluster().model().segments().values()) {
            Attachment attachment = inputs.settings().segments().get(segment.name());
            if (attachment != null) {
                Optional<Port> port = port(inputs.network(), snapshot, attachment);
                if (port.isEmpty()) {
                    return Optional.empty();
                }
                segments.put(
                        segment.name(),
                        SourceNatIntent.fill(
                                inputs,
                                snapshot,
                                segment,
                                attachment,
                                OwnershipIntents.segmentPort(
                                        port.get(),
                                        inputs.cluster(),
                                        segment,
                                        inputs.settings().self())));
            }
        }
        if (inputs.alone()) {
            segments.replaceAll((_, segment) -> OwnershipIntents.withoutOwnership(segment));
        }
        // The switch has learned these flows by itself. As part of the intent they are not repaired.
        segments.replaceAll((_, segment) -> segment.withYielded(YieldFlows.yielded(segment.vips(), snapshot)));
        SortedMap<IpFamily, IpAddress> routers = inputs.settings().routers();
        SortedMap<IpFamily, MacAddress> nextHops = new TreeMap<>();
        routers.forEach((family, router) -> inputs.neighbours()
                .mac(inputs.settings().uplink().interfaceName(), router)
                .or(() -> earlier.compared().flatMap(intent -> intent.nextHop(family)))
                .or(() -> earlier.verified().flatMap(intent -> intent.nextHop(family)))
                .or(() ->
                        Optional.ofNullable(ReadBack.nextHopMacs(snapshot.sharedFlows(PipelineTable.RETURN_EGRESS.id()))
                                .get(family)))
                .ifPresent(mac -> nextHops.put(family, mac)));
        List<ServedListener> listeners = parts.listeners();
        var served = DeletedMembers.resolve(inputs.cluster(), serving, parts.poolsWithDeleted());
        return Optional.of(new SwitchIntent(
                uplink.get(),
                nextHops,
                segments,
                listeners,
                served.pools(),
                served.sharedServers(),
                new TreeSet<>(routers.values()),
                inputs.cluster().slotFunction(),
                inputs.settings().datapath(),
                inputs.settings().conntrackZones(),
                parts.filters(),
                parts.fragments(),
                VipProbePaths.desired(inputs, built, serving, snapshot, segments),
                TunnelIntents.desired(inputs, built, serving, snapshot, segments),
                Optional.of(ReplicationPaths.desired(inputs, snapshot, segments)),
                LinkIntents.desired(inputs, snapshot, nextHops)));
    }

    /** Includes listeners whose pool cannot be served yet: it may still forward with the flows found in the switch. */
    private static void updateListeners(StepContext step) {
        Model model = step.log().cluster().model();
        var moving = step.log().cluster().handovers().listeners();
        // Only a listener in a handover depends on the served pools, and on more than the configuration.
        var emergency = step.takeover().emergency().members();
        var inputs = moving.isEmpty()
                ? DecisionInputs.of(model.listeners(), model.pools(), model.prefixLists(), emergency)
                : DecisionInputs.of(step.log().cluster(), step.datapath().serving(), emergency);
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
                step.takeover().emergency().covers(poolId) ? new EmptyPolicy.FailOpen() : listener.whenEmpty(),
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
