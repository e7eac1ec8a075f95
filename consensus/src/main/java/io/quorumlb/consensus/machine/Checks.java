package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.ReplyKey;
import io.quorumlb.consensus.model.Segment;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Validates the configuration at the end of a transaction. It checks only the objects that the edits touched, because
 * the rest was valid before. The cost grows with the number of touched objects and, for new objects, with the size of
 * the configuration, but never with their product.
 */
final class Checks {
    /**
     * A validation failure.
     *
     * @param subject the object whose change caused it
     * @param refused the rejection to return
     */
    record Finding(Subject subject, Outcome.Refused refused) {}

    private final Draft draft;
    private final Model before;
    private final Model next;
    private final Draft.Touched touched;
    /** At feature level 0, two listeners may not share a member port. */
    private final int sharingMax;

    private Checks(Draft draft, Model next) {
        this.draft = draft;
        this.before = draft.before().model();
        this.next = next;
        this.touched = draft.touched();
        this.sharingMax = draft.before().featureLevel() > 0 ? ReplyKey.SHARING_MAX : 1;
    }

    /**
     * Returns the first validation failure, if any.
     *
     * @param next the configuration that the transaction produced
     */
    static Optional<Finding> first(Draft draft, Model next) {
        var checks = new Checks(draft, next);
        var segments = new SegmentIndex(next);
        return Segments.first(draft, next, segments)
                .or(checks::gone)
                .or(() -> MemberChecks.first(draft, next))
                .or(() -> Listeners.first(draft, next, segments))
                .or(() -> LoadBalancers.first(draft, next, segments))
                .or(() -> Families.first(draft, next))
                .or(checks::pairs)
                .or(checks::replies)
                .or(() -> draft.firstFinding(
                        draft.touched().losing,
                        next.pools(),
                        pool -> DeletionGuard.refusal(draft.before(), next, pool)))
                .or(() -> DeletionGuard.firstDesertion(draft, next))
                .or(checks::tables)
                .or(() -> checks.slots(draft.before()));
    }

    private Optional<Finding> slots(ClusterState before) {
        return Stream.of(touched.pools, touched.listeners)
                .flatMap(added -> added.values().stream())
                .findFirst()
                .flatMap(subject -> Pools.tooManySlots(before, next).map(refused -> new Finding(subject, refused)));
    }

    private Optional<Finding> gone() {
        SortedMap<Integer, List<Member>> members =
                touched.segmentsGone.isEmpty() ? new TreeMap<>() : Segments.membersBySegment(next);
        for (Segment segment : touched.segmentsGone.values()) {
            Optional<Outcome.Refused> used = Segments.used(members.getOrDefault(segment.id(), List.of()), segment);
            if (used.isPresent()) {
                return used.map(refused -> new Finding(new Subject(ObjectKind.SEGMENT, segment.name()), refused));
            }
        }
        for (Pool pool : touched.poolsGone.values()) {
            Optional<Outcome.Refused> used = Pools.used(next, pool);
            if (used.isPresent()) {
                return used.map(refused -> new Finding(new Subject(ObjectKind.POOL, pool.name()), refused));
            }
        }
        for (LoadBalancer owner : touched.loadBalancersGone.values()) {
            Optional<Outcome.Refused> used = LoadBalancers.used(next, owner);
            if (used.isPresent()) {
                return used.map(refused -> new Finding(new Subject(ObjectKind.LOAD_BALANCER, owner.name()), refused));
            }
        }
        return Optional.empty();
    }

    private Optional<Finding> pairs() {
        return Stream.of(touched.listeners, touched.members)
                .flatMap(added -> added.values().stream())
                .findFirst()
                .flatMap(subject ->
                        SizeLimits.pairs(draft.before(), next).map(refused -> new Finding(subject, refused)));
    }

    private Optional<Finding> replies() {
        if (touched.listeners.isEmpty() && touched.members.isEmpty()) {
            return Optional.empty();
        }
        return ReplyKey.clash(
                        next,
                        key -> touched.listeners.containsKey(key.listener().id())
                                || touched.members.containsKey(key.member().id()),
                        sharingMax,
                        draft::checkpoint)
                .map(this::finding);
    }

    private Finding finding(ReplyKey.Clash clash) {
        Listener listener = clash.one().listener();
        return Optional.ofNullable(touched.listeners.get(listener.id()))
                .map(subject -> new Finding(subject, Refusal.invalid(Listeners.field(clash, listener), clash.text())))
                .or(() -> Optional.ofNullable(
                                touched.members.get(clash.one().member().id()))
                        .map(subject -> new Finding(subject, Refusal.invalid("member.address", clash.text()))))
                .orElseThrow();
    }

    private Optional<Finding> tables() {
        SortedSet<Integer> changed = new TreeSet<>(touched.tables.keySet());
        changed.addAll(touched.retiring.keySet());
        return changed.stream()
                .flatMap(id -> next.pools().find(id).flatMap(pool -> table(pool, next.membersOf(id))).stream())
                .findFirst();
    }

    private Optional<Finding> table(Pool pool, List<Member> members) {
        draft.checkpoint();
        Optional<Finding> crowded = Optional.ofNullable(touched.retiring.get(pool.id()))
                .flatMap(subject ->
                        PoolMembers.crowded(before, pool, members).map(refused -> new Finding(subject, refused)));
        return crowded.or(() -> Optional.ofNullable(touched.tables.get(pool.id()))
                .flatMap(
                        subject -> PoolMembers.undefined(pool, members).map(refused -> new Finding(subject, refused))));
    }
}
