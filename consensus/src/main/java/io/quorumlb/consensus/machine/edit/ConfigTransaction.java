package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.ClusterState.LastIds;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.MemberKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * A mutable working copy of the configuration for one command. Objects are looked up by name and changed in place, so
 * the cost per edit does not grow with the batch size. The transaction records the objects that it touched, and {@link
 * ConfigValidator} validates them after the last edit.
 */
final class ConfigTransaction {
    private final ClusterState before;
    private final Runnable checkpoint;
    private IdMap<Segment> segments;
    private IdMap<Pool> pools;
    private IdMap<Member> members;
    private IdMap<Listener> listeners;
    private IdMap<LoadBalancer> loadBalancers;
    private final PrefixListEdits prefixLists;
    private final SortedMap<String, Integer> segmentIds;
    private final SortedMap<String, Integer> poolIds;
    private final SortedMap<String, Integer> listenerIds;
    private final SortedMap<String, Integer> loadBalancerIds;
    /**
     * Member indexes by pool ID, built only for edited pools because indexing all members would cost more than the
     * edit.
     */
    private final SortedMap<Integer, MemberIndex> memberIndexes = new TreeMap<>();

    private LastIds ids;
    /** A placeholder: callers set the subject before every edit. */
    private ObjectRef subject = new ObjectRef(ObjectKind.SEGMENT, "");

    private final Touched touched = new Touched();

    /** The members of one pool: live ones by name, retired ones by address and port. */
    private static final class MemberIndex {
        final SortedMap<String, Integer> present = new TreeMap<>();
        final SortedMap<MemberKey, Integer> retired = new TreeMap<>();

        /**
         * Running totals of all weight and of retired weight. Summing for each deletion would be quadratic in the pool
         * size.
         */
        long weight;

        long retiredWeight;

        void addWeight(Member member, int sign) {
            weight += (long) sign * member.weight();
            retiredWeight += member.retired() ? (long) sign * member.weight() : 0;
        }
    }

    /** The objects that the edits touched, by ID, each with the subject of the edit that touched it. */
    static final class Touched {
        final SortedMap<Integer, ObjectRef> segments = new TreeMap<>();
        /** New pools and pools whose slot count changed. */
        final SortedMap<Integer, ObjectRef> pools = new TreeMap<>();

        final SortedMap<Integer, ObjectRef> members = new TreeMap<>();
        final SortedMap<Integer, ObjectRef> listeners = new TreeMap<>();
        final SortedMap<Integer, ObjectRef> loadBalancers = new TreeMap<>();
        /** Pools whose forwarding mode or probe address changed. */
        final SortedMap<Integer, ObjectRef> modes = new TreeMap<>();
        /** Pools that were linked to another pool. */
        final SortedMap<Integer, ObjectRef> relinked = new TreeMap<>();
        /** The first member edit of each pool that was linked at the time of the edit. */
        final SortedMap<Integer, Command.Edit> linkedMemberEdits = new TreeMap<>();
        /** Members whose static MAC address changed. */
        final SortedMap<Integer, ObjectRef> macs = new TreeMap<>();
        /** Pools whose table inputs changed. */
        final SortedMap<Integer, ObjectRef> tables = new TreeMap<>();
        /** Pools in which a member retired. */
        final SortedMap<Integer, ObjectRef> retiring = new TreeMap<>();
        /** Pools from which a member was deleted in favour of replacements. */
        final SortedSet<Integer> replacing = new TreeSet<>();

        /** Pools from which a member was deleted. */
        final SortedMap<Integer, ObjectRef> withDeletions = new TreeMap<>();

        final SortedMap<Integer, Segment> deletedSegments = new TreeMap<>();
        final SortedMap<Integer, Pool> deletedPools = new TreeMap<>();
        final SortedMap<Integer, LoadBalancer> deletedLoadBalancers = new TreeMap<>();
    }

    ConfigTransaction(ClusterState before, Runnable checkpoint) {
        this.checkpoint = checkpoint;
        this.before = before;
        Model model = before.model();
        segments = model.segments();
        pools = model.pools();
        members = model.members();
        listeners = model.listeners();
        loadBalancers = model.loadBalancers();
        ids = before.lastIds();
        segmentIds = new TreeMap<>(model.ids(ObjectKind.SEGMENT));
        poolIds = new TreeMap<>(model.ids(ObjectKind.POOL));
        listenerIds = new TreeMap<>(model.ids(ObjectKind.LISTENER));
        loadBalancerIds = new TreeMap<>(model.ids(ObjectKind.LOAD_BALANCER));
        prefixLists = new PrefixListEdits(this, model);
    }

    /** Returns a pool's member index. Must be called before the first change to a member of that pool. */
    private MemberIndex memberIndex(int poolId) {
        MemberIndex known = memberIndexes.get(poolId);
        if (known == null) {
            known = new MemberIndex();
            memberIndexes.put(poolId, known);
            before.model().membersOf(poolId).forEach(this::index);
        }
        return known;
    }

    private void index(Member member) {
        MemberIndex known = memberIndex(member.poolId());
        known.addWeight(member, 1);
        if (member.retired()) {
            known.retired.put(member.key(), member.id());
        } else {
            known.present.put(member.name(), member.id());
        }
    }

    /** Sets the object to which errors of the following edits are attributed. */
    void setSubject(ObjectRef object) {
        subject = object;
    }

    ClusterState before() {
        return before;
    }

    /** Lets the caller abandon the transaction; see the checkpoint of {@code StateMachine.apply}. */
    void checkpoint() {
        checkpoint.run();
    }

    /** Returns the first of the touched objects, by ID, that still exists and that the check rejects. */
    <T> Optional<ConfigValidator.ValidationError> firstError(
            SortedMap<Integer, ObjectRef> subjects, IdMap<T> objects, Function<T, Optional<Outcome.Rejected>> check) {
        for (Map.Entry<Integer, ObjectRef> entry : subjects.entrySet()) {
            checkpoint();
            Optional<Outcome.Rejected> rejection = objects.find(entry.getKey()).flatMap(check);
            if (rejection.isPresent()) {
                return Optional.of(new ConfigValidator.ValidationError(entry.getValue(), rejection.get()));
            }
        }
        return Optional.empty();
    }

    Touched touched() {
        return touched;
    }

    LastIds ids() {
        return ids;
    }

    /** Returns the next free ID for a kind, or empty if all are in use. */
    OptionalInt nextId(ObjectKind kind) {
        IdMap<?> objects = switch (kind) {
            case SEGMENT -> segments;
            case POOL -> pools;
            case MEMBER -> members;
            case LISTENER -> listeners;
            case LOAD_BALANCER -> loadBalancers;
            case PREFIX_LIST -> prefixLists.lists();
        };
        return ObjectIds.next(before, ids, kind, objects);
    }

    PrefixListEdits prefixLists() {
        return prefixLists;
    }

    /** Assigns the next prefix list ID; empty if all are in use. */
    OptionalInt takePrefixListId() {
        OptionalInt next = nextId(ObjectKind.PREFIX_LIST);
        next.ifPresent(id ->
                ids = new LastIds(ids.segment(), ids.pool(), ids.member(), ids.listener(), ids.loadBalancer(), id));
        return next;
    }

    Optional<Segment> segment(String name) {
        return Optional.ofNullable(segmentIds.get(name)).map(segments::get);
    }

    Optional<Pool> pool(String name) {
        return Optional.ofNullable(poolIds.get(name)).map(pools::get);
    }

    Optional<Listener> listener(String name) {
        return Optional.ofNullable(listenerIds.get(name)).map(listeners::get);
    }

    Optional<LoadBalancer> loadBalancer(String name) {
        return Optional.ofNullable(loadBalancerIds.get(name)).map(loadBalancers::get);
    }

    /** Returns the named member, unless it is retired. */
    Optional<Member> member(int poolId, String name) {
        return Optional.ofNullable(memberIndex(poolId).present.get(name)).map(members::get);
    }

    /** Returns a pool's members, excluding retired ones. */
    List<Member> presentMembers(int poolId) {
        return memberIndex(poolId).present.values().stream().map(members::get).toList();
    }

    /** Returns a pool's retired members. */
    List<Member> retiredMembers(int poolId) {
        return memberIndex(poolId).retired.values().stream().map(members::get).toList();
    }

    /** Returns the number of a pool's members, excluding retired ones. */
    int memberCount(int poolId) {
        return memberIndex(poolId).present.size();
    }

    /** Adds a segment and returns its new ID. */
    int add(Segment segment) {
        int id = nextId(ObjectKind.SEGMENT).orElseThrow();
        ids = new LastIds(id, ids.pool(), ids.member(), ids.listener(), ids.loadBalancer(), ids.prefixList());
        segmentIds.put(segment.name(), id);
        segments = segments.with(id, segment.withId(id));
        touched.segments.put(id, subject);
        return id;
    }

    /** Adds a pool and returns its new ID. */
    int add(Pool pool) {
        int id = nextId(ObjectKind.POOL).orElseThrow();
        ids = new LastIds(ids.segment(), id, ids.member(), ids.listener(), ids.loadBalancer(), ids.prefixList());
        poolIds.put(pool.name(), id);
        putRelinked(pool.withId(id));
        touched.pools.put(id, subject);
        return id;
    }

    /**
     * Adds a member and returns its ID. It replaces any retired member with the same address and port. It takes over
     * the ID of an outgoing one, and with that its health, slots and connections.
     */
    int add(Member member, int poolId, int segmentId) {
        Optional<Member> superseded = Optional.ofNullable(
                        memberIndex(poolId).retired.get(member.key()))
                .map(members::get);
        int id = superseded.filter(this::isOutgoing).map(Member::id).orElseGet(this::takeMemberId);
        superseded.ifPresent(this::remove);
        if (superseded.isEmpty() && member.weight() > 0 && before.supports(Feature.AUTOMATIC_COMPACTION)) {
            // The base changes anyway, and dropping the retired members moves no more slots than keeping them.
            removeRetired(poolId);
        }
        Member stored = member.withIds(id, poolId, segmentId);
        members = members.with(id, stored);
        index(stored);
        touched.members.put(id, subject);
        touched.macs.put(id, subject);
        touched.tables.put(poolId, subject);
        return id;
    }

    private int takeMemberId() {
        int id = nextId(ObjectKind.MEMBER).orElseThrow();
        ids = new LastIds(ids.segment(), ids.pool(), id, ids.listener(), ids.loadBalancer(), ids.prefixList());
        return id;
    }

    /** Adds a listener and returns its new ID. */
    int add(Listener listener, int poolId) {
        int id = nextId(ObjectKind.LISTENER).orElseThrow();
        ids = new LastIds(ids.segment(), ids.pool(), ids.member(), id, ids.loadBalancer(), ids.prefixList());
        listenerIds.put(listener.name(), id);
        put(listener.withIds(id, poolId));
        return id;
    }

    /** Adds a load balancer and returns its new ID. */
    int add(LoadBalancer loadBalancer) {
        int id = nextId(ObjectKind.LOAD_BALANCER).orElseThrow();
        ids = new LastIds(ids.segment(), ids.pool(), ids.member(), ids.listener(), id, ids.prefixList());
        loadBalancerIds.put(loadBalancer.name(), id);
        loadBalancers = loadBalancers.with(id, loadBalancer.withId(id));
        touched.loadBalancers.put(id, subject);
        return id;
    }

    /** Replaces a load balancer whose ID, name and VIPs are unchanged. */
    void put(LoadBalancer loadBalancer) {
        loadBalancers = loadBalancers.with(loadBalancer.id(), loadBalancer);
    }

    /** Replaces a segment whose ID, name and prefixes are unchanged. */
    void put(Segment segment) {
        segments = segments.with(segment.id(), segment);
    }

    /** Replaces a segment that has gained or lost an address family. */
    void putWithOtherNetworks(Segment segment) {
        put(segment);
        touched.segments.put(segment.id(), subject);
    }

    /** Replaces a pool whose ID, name and table are unchanged. */
    void put(Pool pool) {
        pools = pools.with(pool.id(), pool);
    }

    /** Replaces a pool that was linked or unlinked. */
    void putRelinked(Pool pool) {
        put(pool);
        if (pool.follow().isPresent()) {
            touched.relinked.put(pool.id(), subject);
        } else {
            touched.relinked.remove(pool.id());
        }
    }

    /** Records that a pool's forwarding mode or probe address changed, so that its members and listeners are checked. */
    void touchMode(Pool pool) {
        touched.modes.put(pool.id(), subject);
    }

    /** Replaces a pool whose table or pending upgrade changed. */
    void resize(Pool pool) {
        put(pool);
        touched.pools.put(pool.id(), subject);
    }

    /** Replaces a listener whose ID and name are unchanged. */
    void put(Listener listener) {
        listeners = listeners.with(listener.id(), listener);
        touched.listeners.put(listener.id(), subject);
    }

    /** Replaces a member whose administrative state or weight changed. */
    void putReweighted(Member member) {
        MemberIndex known = memberIndex(member.poolId());
        Optional.ofNullable(members.get(member.id())).ifPresent(before -> known.addWeight(before, -1));
        known.addWeight(member, 1);
        members = members.with(member.id(), member);
        touched.tables.put(member.poolId(), subject);
    }

    /** Replaces a member whose weight, administrative state and static MAC address are unchanged. */
    void put(Member member) {
        members = members.with(member.id(), member);
    }

    /** Replaces a member whose static MAC address changed. */
    void putWithMac(Member member) {
        members = members.with(member.id(), member);
        touched.macs.put(member.id(), subject);
    }

    /** Replaces a listener whose labels changed. */
    void putLabelled(Listener listener) {
        listeners = listeners.with(listener.id(), listener);
    }

    /** Deletes a member but keeps it in the base of the table. */
    void retire(Member member) {
        remove(member);
        Member retired = member.withAdmin(AdminState.RETIRED);
        members = members.with(retired.id(), retired);
        index(retired);
        touched.retiring.put(member.poolId(), subject);
        MemberIndex known = memberIndex(member.poolId());
        boolean tooManyRetired = MemberEdits.tooManyRetired(known.retired.size(), known.retiredWeight, known.weight);
        if (tooManyRetired && before.supports(Feature.AUTOMATIC_COMPACTION)) {
            removeRetired(member.poolId());
        }
    }

    /** Deletes a serving member and makes it outgoing. */
    void retireWhenReplaced(Member member) {
        remove(member);
        Member outgoing = member.withAdmin(AdminState.RETIRED)
                .withReplacedAfter(before.lastIds().member());
        members = members.with(outgoing.id(), outgoing);
        index(outgoing);
        touched.retiring.put(member.poolId(), subject);
    }

    /** Outgoing members end with their pool, and with a change of mode, for which they were not validated. */
    private boolean isOutgoing(Member member) {
        return OutgoingMembers.contains(before, member)
                && pools.find(member.poolId())
                        .filter(pool -> !pool.singlePrimary()
                                && pool.forwarding() == before.model().forwardingOf(pool.id()))
                        .isPresent();
    }

    private void dropEndedOutgoing(int poolId) {
        for (int id : List.copyOf(memberIndex(poolId).retired.values())) {
            members.find(id)
                    .filter(member -> OutgoingMembers.contains(before, member) && !isOutgoing(member))
                    .ifPresent(this::remove);
        }
    }

    /** Removes a member, also from the base of the table. */
    void remove(Member member) {
        MemberIndex known = memberIndex(member.poolId());
        known.addWeight(member, -1);
        members = members.without(member.id());
        touched.members.remove(member.id());
        touched.macs.remove(member.id());
        if (member.retired()) {
            known.retired.remove(member.key());
            if (OutgoingMembers.contains(before, member)) {
                touched.withDeletions.putIfAbsent(member.poolId(), subject);
            }
        } else {
            known.present.remove(member.name());
            touched.withDeletions.put(member.poolId(), subject);
        }
    }

    /** Removes the retired members of a pool, except the outgoing ones. */
    void removeRetired(int poolId) {
        List.copyOf(memberIndex(poolId).retired.values()).stream()
                .map(members::get)
                .filter(member -> !isOutgoing(member))
                .forEach(this::remove);
    }

    void remove(Listener listener) {
        listeners = listeners.without(listener.id());
        listenerIds.remove(listener.name());
        touched.listeners.remove(listener.id());
    }

    void remove(LoadBalancer loadBalancer) {
        loadBalancers = loadBalancers.without(loadBalancer.id());
        loadBalancerIds.remove(loadBalancer.name());
        touched.loadBalancers.remove(loadBalancer.id());
        touched.deletedLoadBalancers.put(loadBalancer.id(), loadBalancer);
    }

    void remove(Segment segment) {
        segments = segments.without(segment.id());
        segmentIds.remove(segment.name());
        touched.segments.remove(segment.id());
        touched.deletedSegments.put(segment.id(), segment);
    }

    void remove(Pool pool) {
        pools = pools.without(pool.id());
        poolIds.remove(pool.name());
        presentMembers(pool.id()).stream()
                .filter(member ->
                        pool.follow().isPresent() || member.discovery().isPresent())
                .forEach(this::remove);
        removeRetired(pool.id());
        touched.relinked.remove(pool.id());
        touched.deletedPools.put(pool.id(), pool);
    }

    /** Returns the configuration with all edits so far. */
    Model model() {
        pools.changedSince(before.model().pools()).forEach(this::dropEndedOutgoing);
        touched.retiring.keySet().forEach(this::dropSupersededRetired);
        return before.model()
                .next(segments, pools, members, listeners, loadBalancers)
                .withPrefixLists(prefixLists.lists());
    }

    /**
     * Removes the retired members whose address and port a live member now uses. Each key may appear in the base only
     * once.
     */
    private void dropSupersededRetired(int poolId) {
        SortedSet<MemberKey> taken = new TreeSet<>();
        memberIndex(poolId)
                .present
                .values()
                .forEach(id -> Optional.ofNullable(members.get(id)).ifPresent(member -> taken.add(member.key())));
        List<Member> leaving = new ArrayList<>();
        memberIndex(poolId).retired.forEach((key, id) -> {
            if (taken.contains(key)) {
                Optional.ofNullable(members.get(id)).ifPresent(leaving::add);
            }
        });
        leaving.forEach(this::remove);
    }
}
