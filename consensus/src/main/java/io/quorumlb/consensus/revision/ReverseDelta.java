package io.quorumlb.consensus.revision;

import io.quorumlb.consensus.model.ConfigObject;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PrefixList;
import io.quorumlb.consensus.model.Segment;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The previous values of everything that a revision changed. Applying it to that revision's configuration gives the one
 * before.
 *
 * @param members includes retired members
 * @param timers by member ID
 */
public record ReverseDelta(
        Part<Segment> segments,
        Part<Pool> pools,
        Part<Member> members,
        Part<Listener> listeners,
        Part<LoadBalancer> loadBalancers,
        Part<PrefixList> prefixLists,
        Part<MemberTimers> timers) {
    /**
     * The accounted size of an object, excluding its strings. All nodes must account alike, so changing this needs a
     * feature level.
     */
    private static final int OBJECT_BYTES = 128;

    /** The accounted size of a pool, which allows for its health monitor. */
    private static final int POOL_BYTES = 2_048;

    private static final int GATEWAY_BYTES = 32;
    private static final int PREFIX_BYTES = 24;

    /**
     * The reverse delta for one kind of object.
     *
     * @param old the previous values of changed and deleted objects, by ID
     * @param created the IDs of created objects
     */
    public record Part<T>(SortedMap<Integer, T> old, SortedSet<Integer> created) {
        public Part {
            old = Collections.unmodifiableSortedMap(new TreeMap<>(old));
            created = Collections.unmodifiableSortedSet(new TreeSet<>(created));
        }

        private static <T> Part<T> between(IdMap<T> before, IdMap<T> after) {
            SortedMap<Integer, T> old = new TreeMap<>();
            SortedSet<Integer> created = new TreeSet<>();
            for (int id : after.changedSince(before)) {
                T previous = before.get(id);
                if (previous == null) {
                    created.add(id);
                } else {
                    old.put(id, previous);
                }
            }
            return new Part<>(old, created);
        }

        private IdMap<T> before(IdMap<T> after) {
            IdMap<T> before = after;
            for (int id : created) {
                before = before.without(id);
            }
            for (var previous : old.entrySet()) {
                before = before.with(previous.getKey(), previous.getValue());
            }
            return before;
        }

        private Part<T> followedBy(Part<T> later) {
            SortedMap<Integer, T> allOld = new TreeMap<>(later.old);
            allOld.keySet().removeAll(created);
            allOld.putAll(old);
            SortedSet<Integer> allCreated = new TreeSet<>(later.created);
            allCreated.removeAll(old.keySet());
            allCreated.addAll(created);
            return new Part<>(allOld, allCreated);
        }

        private int count() {
            return old.size() + created.size();
        }
    }

    /** Returns the delta that leads from the second configuration back to the first. */
    static ReverseDelta between(Configuration before, Configuration after) {
        return new ReverseDelta(
                Part.between(before.model().segments(), after.model().segments()),
                Part.between(before.model().pools(), after.model().pools()),
                Part.between(before.model().members(), after.model().members()),
                Part.between(before.model().listeners(), after.model().listeners()),
                Part.between(before.model().loadBalancers(), after.model().loadBalancers()),
                Part.between(before.model().prefixLists(), after.model().prefixLists()),
                Part.between(
                        IdMap.of(before.timers().members()),
                        IdMap.of(after.timers().members())));
    }

    /** Returns the delta that reverses both this change and the next one. */
    ReverseDelta followedBy(ReverseDelta later) {
        return new ReverseDelta(
                segments.followedBy(later.segments),
                pools.followedBy(later.pools),
                members.followedBy(later.members),
                listeners.followedBy(later.listeners),
                loadBalancers.followedBy(later.loadBalancers),
                prefixLists.followedBy(later.prefixLists),
                timers.followedBy(later.timers));
    }

    /** Applies this delta and returns the previous configuration, which had the given revision. */
    Configuration before(Configuration after, long revision) {
        return new Configuration(
                revision,
                after.model()
                        .next(
                                segments.before(after.model().segments()),
                                pools.before(after.model().pools()),
                                members.before(after.model().members()),
                                listeners.before(after.model().listeners()),
                                loadBalancers.before(after.model().loadBalancers()))
                        .withPrefixLists(prefixLists.before(after.model().prefixLists())),
                timers.count() == 0
                        ? after.timers()
                        : new Timers(timers.before(IdMap.of(after.timers().members()))));
    }

    /** Returns true if the revision changed the pool, a member that it had, or a member that it has now. */
    boolean touchesPool(int poolId, Model now) {
        return pools.old().containsKey(poolId)
                || pools.created().contains(poolId)
                || members.old().values().stream().anyMatch(member -> member.poolId() == poolId)
                || Stream.concat(members.old().keySet().stream(), members.created().stream())
                        .flatMap(id -> now.members().find(id).stream())
                        .anyMatch(member -> member.poolId() == poolId);
    }

    /** Returns the approximate size in bytes. */
    long bytes() {
        long created = (long) Integer.BYTES
                * (segments.created().size()
                        + pools.created().size()
                        + members.created().size()
                        + listeners.created().size()
                        + loadBalancers.created().size()
                        + prefixLists.created().size()
                        + timers.created().size());
        long gateways = segments.old().values().stream()
                .flatMap(segment -> segment.networks().stream())
                .mapToLong(network -> (long) GATEWAY_BYTES * network.gateways().size())
                .sum();
        long descriptions = loadBalancers.old().values().stream()
                .mapToLong(loadBalancer -> loadBalancer.description().length())
                .sum();
        long reasons = timers.old().values().stream()
                .mapToLong(one -> OBJECT_BYTES
                        + one.hold().map(hold -> hold.reason().length()).orElse(0))
                .sum();
        long prefixes = prefixLists.old().values().stream()
                .mapToLong(list -> (long) PREFIX_BYTES * list.prefixes().size())
                .sum();
        return created
                + prefixes
                + gateways
                + descriptions
                + reasons
                + (long) POOL_BYTES * pools.old().size()
                + bytes(segments)
                + bytes(pools)
                + bytes(members)
                + bytes(listeners)
                + bytes(loadBalancers)
                + bytes(prefixLists);
    }

    private static long bytes(Part<? extends ConfigObject> part) {
        return part.old().values().stream()
                .mapToLong(object -> OBJECT_BYTES
                        + object.name().length()
                        + object.meta().labels().values().entrySet().stream()
                                .mapToLong(label -> label.getKey().length()
                                        + label.getValue().length())
                                .sum())
                .sum();
    }
}
