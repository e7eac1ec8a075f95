package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.model.FailoverTime;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.model.SlotHashing;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.consensus.ownership.Ownership;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.consensus.pool.FormerLease;
import io.quorumlb.consensus.pool.Handovers;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.consensus.pool.SlotMappingChange;
import io.quorumlb.consensus.revision.Configuration;
import io.quorumlb.consensus.revision.MemberClaim;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.consensus.revision.Revision;
import io.quorumlb.consensus.revision.RevisionHistory;
import io.quorumlb.consensus.revision.Timers;
import io.quorumlb.consensus.webhook.Webhooks;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.ConnectionReset;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The replicated state: everything that the cluster has committed.
 *
 * @param revision the number of configuration changes so far
 * @param model the configuration objects
 * @param lastIds the last ID assigned per kind
 * @param history the latest generations per pool, oldest first, at most {@link #HISTORY_MAX}; the numbers have gaps
 *     where adjustments to the load were dropped
 * @param nodes the membership and service state of the nodes
 * @param movedGateways the current owners of gateways that have failed over; all others are with their preferred owners
 * @param emptySince the empty pools, each with the generation that left it without eligible members
 * @param discoveryProblems the pools whose members differ from their DNS name, each with the reason
 * @param hashing the hash function that maps TCP connections to slots
 * @param requests the outcomes of recent writes
 * @param timers the pending member timers
 * @param featureLevel the level that every node supports; 0 until one is committed. Any change to how {@code apply}
 *     treats an entry that a released version knows must be conditional on this level
 * @param revisions the recent configuration changes, each with its reverse delta
 * @param webhooks the webhooks and their undelivered events
 * @param ownership the owners of the VIPs inside segments, and the nodes' MAC addresses
 * @param handovers the state of the replicated connection table
 * @param resets the latest resets of connections, oldest first, at most {@link #RESETS_MAX}. They stay for nodes that are
 *     away
 * @param formerLeases the leases that may outlast the recent changes of single-primary pools, oldest first
 * @param removals for each pool, the last revision that took a member or listener from it
 * @param provisionalTakeoverDisabled true if an operator has turned provisional takeovers off
 * @param lastBackupMillis the time of the last recorded backup on the replicated clock; 0 if there is none
 */
@RecordBuilder
public record ClusterState(
        long revision,
        Model model,
        LastIds lastIds,
        IdMap<List<PoolGeneration>> history,
        ClusterNodes nodes,
        SortedMap<GatewayId, NodeId> movedGateways,
        IdMap<Long> emptySince,
        IdMap<String> discoveryProblems,
        SlotHashing hashing,
        RequestCache requests,
        Timers timers,
        int featureLevel,
        RevisionHistory revisions,
        Webhooks webhooks,
        Ownership ownership,
        Handovers handovers,
        List<ConnectionReset> resets,
        List<FormerLease> formerLeases,
        IdMap<Long> removals,
        boolean provisionalTakeoverDisabled,
        long lastBackupMillis,
        FailoverTime failoverTime)
        implements ClusterStateBuilder.With {
    /** The number of generations retained per pool. */
    public static final int HISTORY_MAX = 64;

    /** At most this many of them only adjust the load, so that these cannot push out the others. */
    public static final int LOAD_HISTORY_MAX = 8;

    /** The number of connection resets retained. */
    public static final int RESETS_MAX = 64;

    /** The last ID assigned for each kind of object. */
    public record LastIds(int segment, int pool, int member, int listener, int loadBalancer, int prefixList) {
        /** Creates the IDs of a cluster that never had a load balancer or a prefix list. */
        public LastIds(int segment, int pool, int member, int listener) {
            this(segment, pool, member, listener, 0, 0);
        }
    }

    /** Copies the collections. */
    public ClusterState {
        movedGateways = Collections.unmodifiableSortedMap(new TreeMap<>(movedGateways));
        resets = List.copyOf(resets);
        formerLeases = List.copyOf(formerLeases);
    }

    /** Returns the state of a new cluster. */
    public static ClusterState empty() {
        return new ClusterState(
                0,
                Model.empty(),
                new LastIds(0, 0, 0, 0),
                IdMap.empty(),
                ClusterNodes.none(),
                new TreeMap<>(),
                IdMap.empty(),
                IdMap.empty(),
                SlotHashing.INITIAL,
                RequestCache.none(),
                Timers.none(),
                0,
                RevisionHistory.none(),
                Webhooks.NONE,
                Ownership.NONE,
                Handovers.NONE,
                List.of(),
                List.of(),
                IdMap.empty(),
                false,
                0,
                FailoverTime.DEFAULT);
    }

    /** Returns the current generation of a pool; empty before its first. */
    public Optional<PoolGeneration> generation(int poolId) {
        List<PoolGeneration> generations = history.getOrDefault(poolId, List.of());
        return generations.isEmpty() ? Optional.empty() : Optional.of(generations.getLast());
    }

    /** Returns the number of a pool's current generation, 0 before its first. */
    public long generationNumber(int poolId) {
        return generation(poolId).map(PoolGeneration::number).orElse(0L);
    }

    /** Returns the latest generation of a pool that did more than adjust the load; empty before its first. */
    public Optional<PoolGeneration> regularGeneration(int poolId) {
        return history.getOrDefault(poolId, List.of()).reversed().stream()
                .filter(generation -> !generation.onlyAdjustsLoad())
                .findFirst();
    }

    /** Returns true if the number is that of a pool's current generation, or only adjustments to the load follow it. */
    public boolean isCurrent(int poolId, long generation) {
        long current = generationNumber(poolId);
        return generation == current
                || (generation < current
                        && regularGeneration(poolId)
                                .filter(regular -> regular.number() <= generation)
                                .isPresent());
    }

    /** Returns the guards that an operator has allowed a pool's next regular generation to bypass. */
    public SortedSet<Guard> overriddenGuards(Pool pool) {
        return pool.override()
                .filter(granted -> isCurrent(pool.id(), granted.baseGeneration()))
                .map(GuardOverride::guards)
                .orElse(Collections.emptySortedSet());
    }

    public ClusterState withConfiguration(Model next, LastIds ids) {
        IdMap<List<PoolGeneration>> kept = history;
        for (int pool : next.pools().changedSince(model.pools())) {
            kept = next.pools().containsKey(pool) ? kept : kept.without(pool);
        }
        var changed = with().revision(revision + 1)
                .model(next.stamped(model, revision + 1))
                .lastIds(ids)
                .history(kept)
                .discoveryProblems(RetainedState.discoveryProblems(this, next))
                .movedGateways(RetainedState.validMoves(movedGateways, next.segments()))
                .timers(timers.after(model, next))
                .formerLeases(FormerLeases.after(this, next))
                .removals(ServiceRevisions.removalsAfter(this, next))
                .build();
        if (!ownership.vips().isEmpty()) {
            changed = changed.withOwnership(
                    ownership.retainVips(changed.model.ownedVips().keySet()));
        }
        return changed.withEmptySince(EmptyPools.of(this, changed));
    }

    public ClusterState withGeneration(PoolGeneration generation) {
        List<PoolGeneration> generations = new ArrayList<>(history.getOrDefault(generation.poolId(), List.of()));
        generations.add(generation);
        List<PoolGeneration> adjustments =
                generations.stream().filter(PoolGeneration::onlyAdjustsLoad).toList();
        if (adjustments.size() > LOAD_HISTORY_MAX) {
            generations.removeIf(old -> old.number() == adjustments.getFirst().number());
        } else if (generations.size() > HISTORY_MAX) {
            generations.removeFirst();
        }
        var changed = withHistory(history.with(generation.poolId(), List.copyOf(generations)));
        return changed.withEmptySince(EmptyPools.of(changed, generation.poolId()));
    }

    /**
     * Returns true if a pool is empty: a generation left it without eligible members, and no later one has reached its
     * {@code min_eligible}.
     */
    public boolean empty(int poolId) {
        return emptySince.containsKey(poolId);
    }

    /** Returns a copy with the given timers and the next revision. */
    public ClusterState withTimersRevision(Timers other) {
        ClusterState next = with().revision(revision + 1).timers(other).build();
        return next.withEmptySince(EmptyPools.of(this, next));
    }

    /** Returns the operator-defined part of the state. */
    public Configuration configuration() {
        return new Configuration(revision, model, timers);
    }

    /** Returns a copy with another reset, which may displace the oldest. */
    public ClusterState with(ConnectionReset reset) {
        List<ConnectionReset> kept =
                new ArrayList<>(resets.subList(Math.max(0, resets.size() + 1 - RESETS_MAX), resets.size()));
        kept.add(reset);
        return withResets(kept);
    }

    /** Returns true if the committed feature level enables the feature. */
    public boolean supports(Feature feature) {
        return feature.isEnabledAt(featureLevel);
    }

    /** Returns true if a node may answer for the addresses of a dead node without a quorum. */
    public boolean allowsProvisionalTakeover() {
        return supports(Feature.PROVISIONAL_TAKEOVER) && !provisionalTakeoverDisabled;
    }

    /** Returns a copy with the change appended to the revision history. */
    public ClusterState with(Revision change) {
        return withRevisions(
                supports(Feature.FAIR_SHARES)
                        ? revisions.withFairEviction(change, configuration())
                        : revisions.with(change));
    }

    public ClusterState with(Timers other) {
        ClusterState changed = withTimers(other);
        return changed.withEmptySince(EmptyPools.of(this, changed));
    }

    /** Returns the health that an operator's hold forces on a member, if any. */
    public Optional<Health> heldHealth(int memberId) {
        return timers.of(memberId).hold().map(MemberTimers.Hold::health);
    }

    /** Returns true if a member receives traffic when healthy: it is enabled with a weight or outgoing, and not held down. */
    public boolean acceptsTraffic(Member member) {
        return (member.acceptsTraffic() || OutgoingMembers.contains(this, member))
                && !heldHealth(member.id()).equals(Optional.of(Health.DOWN));
    }

    /** Returns true if the member {@linkplain #acceptsTraffic accepts traffic} and has not drained itself by reporting weight 0. */
    public boolean wantsTraffic(Member member) {
        return acceptsTraffic(member) && !reportedWeights(member.poolId()).drains(member.id());
    }

    /** Returns the reported weights of a pool's current generation. */
    public ReportedWeights reportedWeights(int poolId) {
        return generation(poolId).map(PoolGeneration::reportedWeights).orElse(ReportedWeights.NONE);
    }

    /**
     * Returns the IDs of the pools whose settings, members, member timers, listeners, generations, emptiness or
     * handovers changed. Deleted pools are included.
     */
    public SortedSet<Integer> poolsChangedSince(ClusterState before) {
        SortedSet<Integer> pools = new TreeSet<>(model.pools().changedSince(before.model.pools()));
        pools.addAll(history.changedSince(before.history));
        pools.addAll(emptySince.changedSince(before.emptySince));
        pools.addAll(handovers.pools().changedSince(before.handovers.pools()));
        pools.addAll(handovers.listenerOrders().changedSince(before.handovers.listenerOrders()));
        if (handovers.tag() != before.handovers.tag()) {
            pools.addAll(model.pools().keySet());
        }
        SortedSet<Integer> members = new TreeSet<>(model.members().changedSince(before.model.members()));
        if (!timers.equals(before.timers)) {
            members.addAll(before.timers.members().keySet());
            members.addAll(timers.members().keySet());
            // A member's claim also applies to its copies in linked pools.
            timers.members().entrySet().stream()
                    .filter(entry -> entry.getValue()
                            .claim()
                            .filter(MemberClaim::movesClients)
                            .isPresent())
                    .flatMap(entry -> model.members().find(entry.getKey()).stream())
                    .flatMap(member -> FollowedPool.copies(model, member).stream())
                    .forEach(copy -> members.add(copy.id()));
        }
        SortedSet<Integer> listeners = model.listeners().changedSince(before.model.listeners());
        for (Model one : List.of(before.model, model)) {
            members.forEach(id -> Optional.ofNullable(one.members().get(id))
                    .map(Member::poolId)
                    .ifPresent(pools::add));
            listeners.forEach(id -> Optional.ofNullable(one.listeners().get(id))
                    .map(Listener::poolId)
                    .ifPresent(pools::add));
        }
        return pools;
    }

    /** Returns the nodes that must not receive traffic, with the reasons. */
    public SortedMap<NodeId, String> outOfService() {
        return nodes.outOfService();
    }

    /** Returns true if the node is in service. */
    public boolean inService(NodeId node) {
        return !outOfService().containsKey(node);
    }

    /** Returns true if the leader has failed the node's gateways over, or would have if it had any. */
    public boolean isFailedOver(NodeId node) {
        return handovers().failedNodes().contains(node)
                || movedGateways().keySet().stream()
                        .anyMatch(gateway -> gateway.home().equals(node));
    }

    /** Returns the hash function that maps TCP connections to slots. */
    public SlotFunction slotFunction() {
        return hashing.function();
    }

    public ClusterState with(SlotFunction function) {
        // Versions at feature level 0 do not record that a choice was made.
        return withHashing(new SlotHashing(function, hashing.chosen() || supports(Feature.SLOT_FUNCTION_CHOICE)));
    }

    /** Returns the ID of the pool that gets a listener's traffic: its fallback pool while its own is empty. */
    public int servingPool(Listener listener) {
        return model.fallbackOf(listener)
                .filter(_ -> empty(listener.poolId()))
                .map(Pool::id)
                .orElse(listener.poolId());
    }

    /** Returns the tag of the replicated connection table; empty until the leader has chosen one. */
    public OptionalLong connectionTag() {
        return handovers.tag() == 0 ? OptionalLong.empty() : OptionalLong.of(handovers.tag());
    }

    /**
     * Returns the IDs of the listeners that reach a pool, as their own pool, their fallback pool or a former pool in a
     * handover. The listener that has reached it for the longest time comes first.
     */
    public List<Integer> listenerOrder(int poolId) {
        return handovers
                .listenerOrders()
                .find(poolId)
                .orElseGet(() -> model.listenersReaching(poolId).stream()
                        .map(Listener::id)
                        .toList());
    }

    /** Returns the listeners of {@link #listenerOrder}. Unlike the model's, they include the former listeners. */
    public List<Listener> listenersReaching(int poolId) {
        return handovers
                .listenerOrders()
                .find(poolId)
                .map(ids -> ids.stream()
                        .flatMap(id -> model.listeners().find(id).stream())
                        .toList())
                .orElseGet(() -> model.listenersReaching(poolId));
    }

    /** Returns the IDs of the pools that a listener reaches: its own, its fallback pool and its former pools. */
    public SortedSet<Integer> poolsReachedBy(Listener listener) {
        SortedSet<Integer> pools = new TreeSet<>(List.of(listener.poolId()));
        model.fallbackOf(listener).ifPresent(pool -> pools.add(pool.id()));
        handovers.listeners().find(listener.id()).ifPresent(change -> pools.addAll(change.pools()));
        return pools;
    }

    /** Returns the mapping that a listener keeps during step 1 of its change; empty if it takes its configured mapping. */
    public Optional<SlotMappingChange.Held> heldMapping(int listenerId) {
        return handovers.listeners().find(listenerId).flatMap(SlotMappingChange::held);
    }

    /** Returns true if a listener that reaches the pool is in step 1 of a change. */
    public boolean hasHeldListener(int poolId) {
        return !handovers.listeners().isEmpty()
                && listenerOrder(poolId).stream().anyMatch(id -> heldMapping(id).isPresent());
    }

    /** Returns true if a listener that reaches the pool accepts the protocol. */
    public boolean receives(int poolId, Protocol protocol) {
        return listenersReaching(poolId).stream()
                .anyMatch(listener -> listener.traffic().transport().orElse(protocol) == protocol);
    }

    /**
     * Returns true if the cluster has the previous release's feature level and a connection tag. A new cluster and one from
     * older data lack them until the leader's first entries, and no node acts on such a state.
     */
    public boolean meetsFloor() {
        return !FeatureLevel.isTooOld(featureLevel()) && connectionTag().isPresent();
    }

    /**
     * Returns true if a pool uses the replicated connection table: the cluster has a tag, and the pool's generation has no
     * handover of feature level 1. The Raft logs of released versions replay by this rule.
     */
    public boolean usesConnectionTable(int poolId) {
        return connectionTag().isPresent()
                && generation(poolId)
                        .filter(current -> current.handoverFrom() > 0)
                        .isEmpty();
    }

    /** Returns true if a handover is running in the pool. */
    public boolean isInHandover(int poolId) {
        return handovers.pools().containsKey(poolId);
    }

    /** Returns the deleted members that keep their connections in a pool's {@link PoolHandover}, by ID. */
    public SortedMap<Integer, TableMember> deletedMembers(int poolId) {
        return handovers.pools().find(poolId).map(PoolHandover::deleted).orElse(Collections.emptySortedMap());
    }

    /** Returns the IDs of the members that keep their TCP connections in a pool that uses the connection table. */
    public SortedSet<Integer> membersWithConnections(int poolId) {
        return ConnectionRetention.keepingConnections(this, poolId);
    }

    /** Returns the owners of the VIPs inside segments. A VIP is absent until the leader has assigned it. */
    public SortedMap<IpAddress, VipOwner> vipOwners() {
        return ownership.vips();
    }

    /** Returns the nodes' committed links, by node and segment name. */
    public SortedMap<NodeId, SortedMap<String, NodeLink>> nodeLinks() {
        return ownership.links();
    }

    /** Returns the gateways of all segments, wherever they currently are. */
    public SortedSet<GatewayId> gateways() {
        SortedSet<GatewayId> all = new TreeSet<>();
        model.segments()
                .values()
                .forEach(segment -> segment.preferredOwners()
                        .forEach(preferredOwner -> all.add(new GatewayId(segment.id(), preferredOwner))));
        return all;
    }

    /** Returns a gateway's current owner. */
    public NodeId ownerOf(GatewayId gateway) {
        return movedGateways.getOrDefault(gateway, gateway.home());
    }

    /** Returns a gateway's addresses and the source addresses that move with it, or an empty set if it does not exist. */
    public SortedSet<IpAddress> addressesOf(GatewayId gateway) {
        return model.segments()
                .find(gateway.segmentId())
                .map(segment -> segment.sourcesOf(gateway.home()))
                .orElse(new TreeSet<>());
    }

    /** Returns the gateway and source addresses that a node currently owns in a segment, including those it took over. */
    public SortedSet<IpAddress> gatewaysOf(Segment segment, NodeId owner) {
        SortedSet<IpAddress> addresses = new TreeSet<>();
        segment.preferredOwners().stream()
                .filter(preferredOwner ->
                        ownerOf(new GatewayId(segment.id(), preferredOwner)).equals(owner))
                .forEach(preferredOwner -> addresses.addAll(segment.sourcesOf(preferredOwner)));
        return addresses;
    }
}
