package io.quorumlb.consensus.model;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All configuration objects, indexed by kind and ID. Two models are equal if their objects are equal. This is not a
 * record because it caches derived indexes, such as the members of each pool.
 */
public final class Model {
    private final IdMap<Segment> segments;
    private final IdMap<Pool> pools;
    private final IdMap<Member> members;
    private final IdMap<Listener> listeners;
    private final IdMap<LoadBalancer> loadBalancers;
    private final IdMap<PrefixList> prefixLists;
    private final IdMap<List<Member>> membersByPool;
    private final Names names;
    private final ModelIndex index;

    /** IDs by name, for the kinds with cluster-wide unique names. */
    private record Names(
            SortedMap<String, Integer> segments,
            SortedMap<String, Integer> pools,
            SortedMap<String, Integer> listeners,
            SortedMap<String, Integer> loadBalancers,
            SortedMap<String, Integer> prefixLists) {
        static final Names NONE =
                new Names(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
    }

    /** Creates a model from objects keyed by ID. */
    public Model(
            SortedMap<Integer, Segment> segments,
            SortedMap<Integer, Pool> pools,
            SortedMap<Integer, Member> members,
            SortedMap<Integer, Listener> listeners,
            SortedMap<Integer, LoadBalancer> loadBalancers) {
        this(
                IdMap.of(segments),
                IdMap.of(pools),
                IdMap.of(members),
                IdMap.of(listeners),
                IdMap.of(loadBalancers),
                IdMap.empty(),
                byPool(IdMap.empty(), IdMap.empty(), IdMap.of(members)),
                new Names(
                        names(Names.NONE.segments(), IdMap.empty(), IdMap.of(segments)),
                        names(Names.NONE.pools(), IdMap.empty(), IdMap.of(pools)),
                        names(Names.NONE.listeners(), IdMap.empty(), IdMap.of(listeners)),
                        names(Names.NONE.loadBalancers(), IdMap.empty(), IdMap.of(loadBalancers)),
                        Names.NONE.prefixLists()),
                Optional.empty());
    }

    private Model(
            IdMap<Segment> segments,
            IdMap<Pool> pools,
            IdMap<Member> members,
            IdMap<Listener> listeners,
            IdMap<LoadBalancer> loadBalancers,
            IdMap<PrefixList> prefixLists,
            IdMap<List<Member>> membersByPool,
            Names names,
            Optional<ModelIndex> previous) {
        this.segments = segments;
        this.pools = pools;
        this.members = members;
        this.listeners = listeners;
        this.loadBalancers = loadBalancers;
        this.prefixLists = prefixLists;
        this.membersByPool = membersByPool;
        this.names = names;
        this.index = previous.map(known -> known.next(segments, pools, listeners, loadBalancers))
                .orElseGet(() -> new ModelIndex(segments, pools, listeners, loadBalancers));
    }

    /** Returns the updated name index, or the same instance if no object was added, removed or renamed. */
    private static <T extends ConfigObject> SortedMap<String, Integer> names(
            SortedMap<String, Integer> known, IdMap<T> before, IdMap<T> now) {
        SortedMap<String, Integer> next = new TreeMap<>();
        boolean same = true;
        for (int id : now.changedSince(before)) {
            Optional<String> old = Optional.ofNullable(before.get(id)).map(ConfigObject::name);
            Optional<String> name = Optional.ofNullable(now.get(id)).map(ConfigObject::name);
            if (!old.equals(name)) {
                if (same) {
                    next.putAll(known);
                    same = false;
                }
                old.ifPresent(removed -> next.remove(removed, id));
                name.ifPresent(added -> next.put(added, id));
            }
        }
        return same ? known : Collections.unmodifiableSortedMap(next);
    }

    /**
     * Returns the IDs of one kind by name. The result is empty for members, whose names are unique only within a pool.
     */
    public SortedMap<String, Integer> ids(ObjectKind kind) {
        return switch (kind) {
            case SEGMENT -> names.segments();
            case POOL -> names.pools();
            case LISTENER -> names.listeners();
            case LOAD_BALANCER -> names.loadBalancers();
            case PREFIX_LIST -> names.prefixLists();
            case MEMBER -> Collections.emptySortedMap();
        };
    }

    /** Rebuilds the member lists of the pools whose members changed. */
    private static IdMap<List<Member>> byPool(IdMap<List<Member>> known, IdMap<Member> before, IdMap<Member> now) {
        SortedMap<Integer, SortedMap<Integer, Member>> changed = new TreeMap<>();
        for (int id : now.changedSince(before)) {
            Optional.ofNullable(before.get(id))
                    .ifPresent(member -> of(member.poolId(), known, changed).remove(id));
            Optional.ofNullable(now.get(id))
                    .ifPresent(member -> of(member.poolId(), known, changed).put(id, member));
        }
        IdMap<List<Member>> sorted = known;
        for (var pool : changed.entrySet()) {
            sorted = pool.getValue().isEmpty()
                    ? sorted.without(pool.getKey())
                    : sorted.with(pool.getKey(), List.copyOf(pool.getValue().values()));
        }
        return sorted;
    }

    private static SortedMap<Integer, Member> of(
            int poolId, IdMap<List<Member>> known, SortedMap<Integer, SortedMap<Integer, Member>> changed) {
        return changed.computeIfAbsent(poolId, id -> {
            SortedMap<Integer, Member> members = new TreeMap<>();
            known.getOrDefault(id, List.of()).forEach(member -> members.put(member.id(), member));
            return members;
        });
    }

    /** Returns a model with the given objects. It reuses this model's indexes for everything that is unchanged. */
    public Model next(
            IdMap<Segment> otherSegments,
            IdMap<Pool> otherPools,
            IdMap<Member> otherMembers,
            IdMap<Listener> otherListeners,
            IdMap<LoadBalancer> otherLoadBalancers) {
        return new Model(
                otherSegments,
                otherPools,
                otherMembers,
                otherListeners,
                otherLoadBalancers,
                prefixLists,
                byPool(membersByPool, members, otherMembers),
                new Names(
                        names(names.segments(), segments, otherSegments),
                        names(names.pools(), pools, otherPools),
                        names(names.listeners(), listeners, otherListeners),
                        names(names.loadBalancers(), loadBalancers, otherLoadBalancers),
                        names.prefixLists()),
                Optional.of(index));
    }

    /** Returns a model with other prefix lists. */
    public Model withPrefixLists(IdMap<PrefixList> others) {
        return new Model(
                segments,
                pools,
                members,
                listeners,
                loadBalancers,
                others,
                membersByPool,
                new Names(
                        names.segments(),
                        names.pools(),
                        names.listeners(),
                        names.loadBalancers(),
                        names(names.prefixLists(), prefixLists, others)),
                Optional.of(index));
    }

    /** Creates a model without load balancers. */
    public Model(
            SortedMap<Integer, Segment> segments,
            SortedMap<Integer, Pool> pools,
            SortedMap<Integer, Member> members,
            SortedMap<Integer, Listener> listeners) {
        this(segments, pools, members, listeners, new TreeMap<>());
    }

    /** Returns an empty model. */
    public static Model empty() {
        return new Model(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
    }

    /** Returns the segments by ID. */
    public IdMap<Segment> segments() {
        return segments;
    }

    /** Returns the pools by ID. */
    public IdMap<Pool> pools() {
        return pools;
    }

    /** Returns the members by ID, including retired ones. */
    public IdMap<Member> members() {
        return members;
    }

    /** Returns the listeners by ID. */
    public IdMap<Listener> listeners() {
        return listeners;
    }

    /** Returns the load balancers by ID. */
    public IdMap<LoadBalancer> loadBalancers() {
        return loadBalancers;
    }

    /** Returns the prefix lists by ID. */
    public IdMap<PrefixList> prefixLists() {
        return prefixLists;
    }

    /** Returns a message if a listener's allow list lets no client through. */
    public Optional<String> closedByFilter(Listener listener) {
        IpFamily family = listener.vip().family();
        Optional<String> reason = listener.allowList().equals(listener.denyList())
                ? listener.allowList().map("%s is both its allow list and its deny list"::formatted)
                : listener.allowList()
                        .flatMap(this::prefixList)
                        .filter(list -> !list.prefixes().has(family))
                        .map(list -> "its allow list %s has no %s prefix".formatted(list.name(), family.label()));
        return reason.map(text -> "listener %s allows no client: %s".formatted(listener.name(), text));
    }

    /** Returns the named prefix list. */
    public Optional<PrefixList> prefixList(String name) {
        return Optional.ofNullable(names.prefixLists().get(name)).map(prefixLists::get);
    }

    /** Returns a pool's members in ID order, excluding retired ones. */
    public List<Member> presentMembersOf(int poolId) {
        List<Member> all = membersOf(poolId);
        for (Member member : all) {
            if (member.retired()) {
                return all.stream().filter(other -> !other.retired()).toList();
            }
        }
        return all;
    }

    /** Returns a pool's members in ID order, including retired ones. The pool's table is built from these. */
    public List<Member> membersOf(int poolId) {
        return membersByPool.getOrDefault(poolId, List.of());
    }

    /** Returns the IDs of the pools of some members. Unknown members are ignored. */
    public SortedSet<Integer> poolsOf(Collection<Integer> memberIds) {
        SortedSet<Integer> ids = new TreeSet<>();
        memberIds.forEach(id -> members.find(id).ifPresent(member -> ids.add(member.poolId())));
        return ids;
    }

    /** Returns the IDs of the pools that may reach other addresses or ports than in an earlier configuration. */
    public SortedSet<Integer> poolsWithChangedTargets(Model before) {
        SortedSet<Integer> ids = new TreeSet<>(pools.changedSince(before.pools()));
        ids.addAll(poolsOf(members.changedSince(before.members())));
        for (int id : listeners.changedSince(before.listeners())) {
            listeners.find(id).ifPresent(listener -> {
                ids.add(listener.poolId());
                fallbackOf(listener).ifPresent(pool -> ids.add(pool.id()));
            });
        }
        return ids;
    }

    /** Returns the listeners that a pool serves, in ID order. */
    public List<Listener> listenersOf(int poolId) {
        return index.listenersByPool.get().getOrDefault(poolId, List.of());
    }

    /** Returns the listeners that name a pool as their fallback, by ID. */
    public List<Listener> listenersFallingBackTo(String pool) {
        return index.listenersByFallback.get().getOrDefault(pool, List.of());
    }

    /** Returns the listeners on a VIP, by ID. */
    public List<Listener> listenersOn(IpAddress vip) {
        return index.listenersByVip.get().getOrDefault(vip, List.of());
    }

    /** Returns the listeners that name a load balancer, by ID. */
    public List<Listener> listenersOfLoadBalancer(String name) {
        return index.listenersByLoadBalancer.get().getOrDefault(name, List.of());
    }

    /** Returns true if a listener or a load balancer has the address as its VIP. */
    public boolean hasVip(IpAddress address) {
        return !listenersOn(address).isEmpty() || index.loadBalancerVips.get().contains(address);
    }

    /** Returns the segment whose prefix contains the address. A VIP that has one is an owned VIP. */
    public Optional<Segment> segmentOf(IpAddress address) {
        return index.segmentsByPrefix.get().containing(address);
    }

    /** Returns another segment that shares addresses with this one; empty in a valid configuration. */
    public Optional<Segment> segmentOverlapping(Segment segment) {
        return index.segmentsByPrefix.get().overlapping(segment);
    }

    /**
     * Returns the VIPs of listeners and load balancers that lie inside a segment, disabled ones included. One node
     * answers ARP/ND for each, and BGP announces none of them.
     */
    public SortedMap<IpAddress, Segment> ownedVips() {
        return index.ownedVips.get();
    }

    /** Returns the VIPs that have preferred nodes, grouped by their lists. */
    public List<VipGroup> vipGroups() {
        return index.vipGroups.get();
    }

    /** Returns a VIP's group; empty if it has no preferred nodes. */
    public Optional<VipGroup> vipGroupOf(IpAddress vip) {
        return Optional.ofNullable(index.groupsByVip.get().get(vip));
    }

    /** Returns the nodes that should own a VIP, best first; empty if none of its listeners names any. */
    public List<NodeId> preferredNodes(IpAddress vip) {
        return vipGroupOf(vip).map(VipGroup::preferredNodes).orElse(List.of());
    }

    /** Returns the first routed segment. */
    public Optional<Segment> routedSegment() {
        return segments.values().stream().filter(Segment::routed).findFirst();
    }

    /**
     * Returns the neighbour whose MAC address leads from a node to a member: the member itself, or a router.
     *
     * @param nextHops that node's next hops
     */
    public IpAddress nextHop(Member member, Map<IpFamily, IpAddress> nextHops) {
        IpAddress address = member.key().address();
        Segment segment = segments.get(member.segmentId());
        return segment == null ? address : segment.nextHop(address, nextHops);
    }

    /** Returns true if the pool exists and is a single-primary pool. */
    public boolean isSinglePrimary(int poolId) {
        return pools.find(poolId).filter(Pool::singlePrimary).isPresent();
    }

    /** Returns the forwarding mode of a pool, or NAT if the pool does not exist. */
    public Forwarding forwardingOf(int poolId) {
        Pool pool = pools.get(poolId);
        return pool == null ? Forwarding.NAT : pool.forwarding();
    }

    /** Returns true if the pool of a listener uses source NAT. */
    public boolean hasSourceNatListener() {
        return listeners().values().stream()
                .anyMatch(listener -> forwardingOf(listener.poolId()) == Forwarding.SOURCE_NAT);
    }

    /** Returns the pools that follow the named pool, by ID. */
    List<Pool> linkedPoolsOf(String pool) {
        return index.linkedPoolsBySource.get().getOrDefault(pool, List.of());
    }

    /** Returns the pools that some listener {@linkplain #listenersReaching reaches}, in ID order. */
    public List<Pool> poolsWithListeners() {
        return index.poolsWithListeners.get();
    }

    /** Returns the listeners that a pool serves directly or as their fallback, in ID order. */
    public List<Listener> listenersReaching(int poolId) {
        List<Listener> fallingBack = pools.find(poolId)
                .map(pool -> listenersFallingBackTo(pool.name()))
                .orElse(List.of());
        return fallingBack.isEmpty()
                ? listenersOf(poolId)
                : Stream.concat(
                                listenersOf(poolId).stream(),
                                fallingBack.stream().filter(listener -> listener.poolId() != poolId))
                        .sorted(Comparator.comparingInt(Listener::id))
                        .toList();
    }

    /** Returns the hash that a listener uses: its own, unless its pool or fallback pool has client affinity. */
    public HashFields hashOf(Listener listener) {
        boolean affinity = Stream.concat(pools.find(listener.poolId()).stream(), fallbackOf(listener).stream())
                .anyMatch(pool -> pool.affinityTimeout().isPresent());
        return affinity ? HashFields.SOURCE_ADDRESS : listener.hash();
    }

    /** Returns the IDs of the pools with client affinity. */
    public List<Integer> affinityPools() {
        return pools.values().stream()
                .filter(pool -> pool.affinityTimeout().isPresent())
                .map(Pool::id)
                .toList();
    }

    /** Returns a listener's fallback pool. */
    public Optional<Pool> fallbackOf(Listener listener) {
        return listener.fallback().flatMap(this::pool);
    }

    /** Returns the named segment. */
    public Optional<Segment> segment(String name) {
        return Optional.ofNullable(names.segments().get(name)).map(segments::get);
    }

    /** Returns the named pool. */
    public Optional<Pool> pool(String name) {
        return Optional.ofNullable(names.pools().get(name)).map(pools::get);
    }

    /** Returns the named member of a pool, unless it is retired. */
    public Optional<Member> member(int poolId, String name) {
        return first(
                membersOf(poolId), member -> !member.retired() && member.name().equals(name));
    }

    /** Returns the named listener. */
    public Optional<Listener> listener(String name) {
        return Optional.ofNullable(names.listeners().get(name)).map(listeners::get);
    }

    /** Returns the named load balancer. */
    public Optional<LoadBalancer> loadBalancer(String name) {
        return Optional.ofNullable(names.loadBalancers().get(name)).map(loadBalancers::get);
    }

    /** Returns the VIPs of disabled load balancers, which no node may announce. */
    public SortedSet<IpAddress> disabledVips() {
        return index.disabledVips.get();
    }

    /** Returns the VIPs of other clusters, whose traffic arrives only as {@link Overflow}. */
    public SortedSet<IpAddress> foreignVips() {
        return index.foreignVips.get();
    }

    /** Returns true if clients reach a VIP through a BGP route of this cluster. */
    public boolean needsRoute(IpAddress vip) {
        return !ownedVips().containsKey(vip) && !foreignVips().contains(vip);
    }

    /**
     * Returns the named object. Retired members are not found.
     *
     * @param name for a member, qualified by its pool: {@code web/be1}
     */
    public Optional<ConfigObject> object(ObjectKind kind, String name) {
        return switch (kind) {
            case SEGMENT -> segment(name).map(ConfigObject.class::cast);
            case POOL -> pool(name).map(ConfigObject.class::cast);
            case MEMBER -> {
                String[] path = name.split("/", 2);
                yield path.length < 2 ? Optional.empty() : pool(path[0]).flatMap(pool -> member(pool.id(), path[1]));
            }
            case LISTENER -> listener(name).map(ConfigObject.class::cast);
            case LOAD_BALANCER -> loadBalancer(name).map(ConfigObject.class::cast);
            case PREFIX_LIST -> prefixList(name).map(ConfigObject.class::cast);
        };
    }

    /**
     * Returns a copy in which every new or changed object carries the given revision.
     *
     * @param before the model to compare with
     * @param revision the revision of this model
     */
    public Model stamped(Model before, long revision) {
        return next(
                        stamped(
                                before.segments,
                                segments,
                                segment -> segment.withMeta(segment.meta().withRevision(revision))),
                        stamped(
                                before.pools,
                                pools,
                                pool -> pool.withMeta(pool.meta().withRevision(revision))),
                        stamped(
                                before.members,
                                members,
                                member -> member.withMeta(member.meta().withRevision(revision))),
                        stamped(
                                before.listeners,
                                listeners,
                                listener -> listener.withMeta(listener.meta().withRevision(revision))),
                        stamped(
                                before.loadBalancers,
                                loadBalancers,
                                loadBalancer -> loadBalancer.withMeta(
                                        loadBalancer.meta().withRevision(revision))))
                .withPrefixLists(stamped(
                        before.prefixLists,
                        prefixLists,
                        list -> list.withMeta(list.meta().withRevision(revision))));
    }

    private static <T> IdMap<T> stamped(IdMap<T> before, IdMap<T> now, UnaryOperator<T> stamp) {
        IdMap<T> next = now;
        for (int id : now.changedSince(before)) {
            T object = now.get(id);
            if (object != null) {
                next = next.with(id, stamp.apply(object));
            }
        }
        return next;
    }

    /** Returns a copy with the pool added or replaced. */
    public Model with(Pool pool) {
        return next(segments, pools.with(pool.id(), pool), members, listeners, loadBalancers);
    }

    /** Returns a copy without the member. */
    public Model withoutMember(int id) {
        return next(segments, pools, members.without(id), listeners, loadBalancers);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Model model
                        && segments.equals(model.segments)
                        && pools.equals(model.pools)
                        && members.equals(model.members)
                        && listeners.equals(model.listeners)
                        && loadBalancers.equals(model.loadBalancers)
                        && prefixLists.equals(model.prefixLists));
    }

    @Override
    public int hashCode() {
        return Objects.hash(segments, pools, members, listeners, loadBalancers, prefixLists);
    }

    @Override
    public String toString() {
        return "Model[segments=%s, pools=%s, members=%s, listeners=%s, loadBalancers=%s, prefixLists=%s]"
                .formatted(segments, pools, members, listeners, loadBalancers, prefixLists);
    }

    private static <T> Optional<T> first(Collection<T> objects, Predicate<T> predicate) {
        return objects.stream().filter(predicate).findFirst();
    }

    /** Returns the services. */
    public Services services() {
        return index.services.get();
    }

    /** Returns the port pools of a service, in ID order. */
    public List<Pool> portPoolsOf(String service) {
        return linkedPoolsOf(service).stream().filter(Pool::portPool).toList();
    }

    /** Returns a pool and its port pools. */
    public List<Pool> withPortPools(Pool pool) {
        return Stream.concat(Stream.of(pool), portPoolsOf(pool.name()).stream()).toList();
    }

    /** Returns true if the pool exists and is a port pool. */
    public boolean isPortPool(int poolId) {
        return pools.find(poolId).filter(Pool::portPool).isPresent();
    }

    /** Returns the pool that users know: the one that a port pool mirrors, or else the pool itself. */
    public Optional<Pool> configuredPool(int poolId) {
        return pools.find(poolId).flatMap(pool -> pool.portPool() ? pool(pool.configuredName()) : Optional.of(pool));
    }

    /** Returns the member that each member of a port pool mirrors, by the ID of the copy. It includes deleted members. */
    public SortedMap<Integer, Member> originalsOf(Pool portPool) {
        Function<Member, String> key =
                member -> member.retired() ? "/" + member.key().address() : member.name();
        SortedMap<String, Member> originals = new TreeMap<>();
        configuredPool(portPool.id())
                .ifPresent(
                        source -> membersOf(source.id()).forEach(member -> originals.put(key.apply(member), member)));
        SortedMap<Integer, Member> byCopy = new TreeMap<>();
        membersOf(portPool.id())
                .forEach(copy -> Optional.ofNullable(originals.get(key.apply(copy)))
                        .ifPresent(original -> byCopy.put(copy.id(), original)));
        return byCopy;
    }

    /** Returns the listeners that are configured with a pool, including those that its port pools serve. */
    public List<Listener> configuredListenersOf(Pool pool) {
        return withPortPools(pool).stream()
                .flatMap(serving -> listenersOf(serving.id()).stream())
                .toList();
    }
}
