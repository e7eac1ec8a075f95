package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.ReplyKey;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.feature.Feature;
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
final class ConfigValidator {
    /**
     * A validation failure.
     *
     * @param subject the object whose change caused it
     * @param rejection the rejection to return
     */
    record ValidationError(ObjectRef subject, Outcome.Rejected rejection) {}

    private final ConfigTransaction transaction;
    private final Model before;
    private final Model next;
    private final ConfigTransaction.Touched touched;
    /** At feature level 0, two listeners may not share a member port. */
    private final int sharingMax;

    private ConfigValidator(ConfigTransaction transaction, Model next) {
        this.transaction = transaction;
        this.before = transaction.before().model();
        this.next = next;
        this.touched = transaction.touched();
        this.sharingMax = transaction.before().supports(Feature.SHARED_MEMBER_PORTS) ? ReplyKey.SHARING_MAX : 1;
    }

    /**
     * Returns the first validation failure, if any.
     *
     * @param next the configuration that the transaction produced
     */
    static Optional<ValidationError> validate(ConfigTransaction transaction, Model next) {
        var validator = new ConfigValidator(transaction, next);
        return SegmentEdits.validate(transaction, next)
                .or(validator::checkDeleted)
                .or(() -> DiscoveryEdits.validate(transaction, next))
                .or(() -> AddressChecks.validate(transaction, next))
                .or(() -> SinglePrimaryChecks.validate(transaction, next))
                .or(() -> ConnectionLogChecks.validate(transaction.before().model(), next))
                .or(() -> ForwardingChecks.validate(transaction, next))
                .or(() -> BalanceChecks.validate(validator.before, next))
                .or(() -> MemberChecks.validate(transaction, next))
                .or(() -> MemberRuns.validate(transaction, next))
                .or(() -> ListenerEdits.validate(transaction, next))
                .or(() -> LoadBalancerEdits.validate(transaction, next))
                .or(() -> PreferredNodeChecks.validate(transaction, next))
                .or(() -> transaction.prefixLists().validate(next))
                .or(() -> AddressFamilyChecks.validate(transaction, next))
                .or(() -> ClusterPortRule.validate(transaction.before(), next))
                .or(validator::checkPairs)
                .or(validator::checkReplyKeys)
                .or(() -> transaction.firstError(
                        transaction.touched().withDeletions,
                        next.pools(),
                        pool -> DeletionGuard.check(transaction.before(), next, pool)))
                .or(() -> DeletionGuard.checkListenerMoves(transaction, next))
                .or(validator::checkTables)
                .or(() -> validator.checkSlots(transaction.before()));
    }

    private Optional<ValidationError> checkSlots(ClusterState before) {
        return Stream.of(touched.pools, touched.listeners)
                .flatMap(added -> added.values().stream())
                .findFirst()
                .flatMap(subject ->
                        PoolEdits.tooManySlots(before, next).map(rejection -> new ValidationError(subject, rejection)));
    }

    private Optional<ValidationError> checkDeleted() {
        SortedMap<Integer, List<Member>> members =
                touched.deletedSegments.isEmpty() ? new TreeMap<>() : SegmentEdits.membersBySegment(next);
        for (Segment segment : touched.deletedSegments.values()) {
            Optional<Outcome.Rejected> used = SegmentEdits.checkUnused(
                            members.getOrDefault(segment.id(), List.of()), segment)
                    .or(() -> DiscoveryEdits.checkUnused(next, segment.name()));
            if (used.isPresent()) {
                return used.map(
                        rejection -> new ValidationError(new ObjectRef(ObjectKind.SEGMENT, segment.name()), rejection));
            }
        }
        for (Pool pool : touched.deletedPools.values()) {
            Optional<Outcome.Rejected> used = PoolEdits.checkUnused(next, pool);
            if (used.isPresent()) {
                return used.map(
                        rejection -> new ValidationError(new ObjectRef(ObjectKind.POOL, pool.name()), rejection));
            }
        }
        for (LoadBalancer loadBalancer : touched.deletedLoadBalancers.values()) {
            Optional<Outcome.Rejected> used = LoadBalancerEdits.checkUnused(next, loadBalancer);
            if (used.isPresent()) {
                return used.map(rejection ->
                        new ValidationError(new ObjectRef(ObjectKind.LOAD_BALANCER, loadBalancer.name()), rejection));
            }
        }
        return Optional.empty();
    }

    private Optional<ValidationError> checkPairs() {
        return Stream.of(touched.listeners, touched.members)
                .flatMap(added -> added.values().stream())
                .findFirst()
                .flatMap(subject -> SizeLimits.checkPairs(transaction.before(), next)
                        .map(rejection -> new ValidationError(subject, rejection)));
    }

    private Optional<ValidationError> checkReplyKeys() {
        if (touched.listeners.isEmpty() && touched.members.isEmpty() && touched.modes.isEmpty()) {
            return Optional.empty();
        }
        return ReplyKey.findConflict(
                        next,
                        key -> touched.listeners.containsKey(key.listener().id())
                                || touched.members.containsKey(key.member().id())
                                || touched.modes.containsKey(key.member().poolId()),
                        sharingMax,
                        transaction::checkpoint)
                .map(this::toError);
    }

    private ValidationError toError(ReplyKey.Conflict conflict) {
        Listener listener = conflict.one().listener();
        return Optional.ofNullable(touched.listeners.get(listener.id()))
                .map(subject -> new ValidationError(
                        subject,
                        Rejections.invalid(ListenerEdits.conflictingField(conflict, listener), conflict.describe())))
                .or(() -> Optional.ofNullable(
                                touched.members.get(conflict.one().member().id()))
                        .map(subject -> new ValidationError(
                                subject, Rejections.invalid("member.address", conflict.describe()))))
                .or(() -> Optional.ofNullable(
                                touched.modes.get(conflict.one().member().poolId()))
                        .map(subject -> new ValidationError(
                                subject,
                                Rejections.invalid(
                                        "pool.forwarding",
                                        "with forwarding nat, %s; source_nat has no such limit"
                                                .formatted(conflict.describe())))))
                .orElseThrow();
    }

    private Optional<ValidationError> checkTables() {
        SortedSet<Integer> changed = new TreeSet<>(touched.tables.keySet());
        changed.addAll(touched.retiring.keySet());
        return changed.stream()
                .flatMap(id -> next.pools().find(id).flatMap(pool -> checkTable(pool, next.membersOf(id))).stream())
                .findFirst();
    }

    private Optional<ValidationError> checkTable(Pool pool, List<Member> members) {
        transaction.checkpoint();
        Optional<ValidationError> tooManyRetired = Optional.ofNullable(touched.retiring.get(pool.id()))
                .flatMap(subject -> MemberEdits.tooManyRetired(before, pool, members)
                        .map(rejection -> new ValidationError(subject, rejection)));
        return tooManyRetired.or(() -> Optional.ofNullable(touched.tables.get(pool.id()))
                .flatMap(subject -> MemberEdits.checkTableDefined(pool, members)
                        .map(rejection -> new ValidationError(subject, rejection))));
    }
}
