package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.command.Outcome.Rejected;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ApplyResults;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.TableMember;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Applies member edits. The configured members form the base of a version 2 table. A deleted member stays in the base
 * as retired, so deleting a drained member moves no slots. Retired members leave when a member is added, when there are
 * too many, or when the pool is compacted.
 */
public final class MemberEdits {
    /**
     * At most 1/4 of the base's weight may be retired. One retired member is always allowed, or nothing could be
     * deleted from a small pool.
     */
    private static final int RETIRED_PART = 4;

    private MemberEdits() {}

    static Outcome create(ConfigTransaction transaction, Command.CreateMember create) {
        Optional<Pool> pool = transaction.pool(create.pool());
        if (pool.isEmpty()) {
            return Rejections.notFound("member.pool", ObjectRef.pool(create.pool()));
        }
        Optional<Segment> segment = transaction.segment(create.segment());
        if (segment.isEmpty()) {
            return Rejections.notFound("member.segment", ObjectRef.segment(create.segment()));
        }
        Member member = DiscoveryEdits.convert(transaction.before(), pool.get(), create.member());
        int poolId = pool.get().id();
        if (transaction.member(poolId, member.name()).isPresent()) {
            return Rejections.exists("member.name", ObjectRef.member(create.pool(), member.name()));
        }
        return transaction.nextId(ObjectKind.MEMBER).isEmpty()
                ? Rejections.idsExhausted("member")
                : Edits.success(transaction.add(member, poolId, segment.get().id()));
    }

    static Outcome delete(ConfigTransaction transaction, Command.DeleteMember delete) {
        return withMember(transaction, delete.pool(), delete.member(), (pool, member) -> {
            switch (delete.departure()) {
                case AT_ONCE -> delete(transaction, pool, member);
                case WHEN_REPLACED -> replace(transaction, pool, member);
            }
            return Edits.success(member.id());
        });
    }

    /** Deletes a member. One that serves becomes outgoing, except in a single-primary pool. So does a drained one, which stays drained and keeps its connections. */
    static void replace(ConfigTransaction transaction, Pool pool, Member member) {
        ClusterState state = transaction.before();
        transaction.touched().replacing.add(pool.id());
        boolean serves = state.generation(pool.id())
                .filter(current -> current.serves(member.id()))
                .isPresent();
        if (serves && state.acceptsTraffic(member) && !pool.singlePrimary()) {
            transaction.retireWhenReplaced(member);
        } else if (!member.acceptsTraffic()
                && !pool.singlePrimary()
                && state.supports(Feature.OUTGOING_MEMBER_CONTROL)
                && state.membersWithConnections(pool.id()).contains(member.id())) {
            transaction.retireWhenReplaced(member.withCeiling(0));
        } else {
            delete(transaction, pool, member);
        }
    }

    static void delete(ConfigTransaction transaction, Pool pool, Member member) {
        if (transaction.memberCount(pool.id()) == 1) {
            transaction.remove(member);
            transaction.removeRetired(pool.id());
        } else if (inBase(transaction.before(), pool, member)) {
            transaction.retire(member);
        } else {
            transaction.remove(member);
        }
    }

    /** Returns true if removing the member would change the base of the table. */
    private static boolean inBase(ClusterState state, Pool pool, Member member) {
        return pool.algorithm() != HashAlgoVersion.V1
                && member.weight() > 0
                && state.generation(pool.id())
                        .flatMap(generation -> generation.member(member.id()))
                        .isPresent();
    }

    /**
     * Rejects deletions that would leave too much retired weight in a pool's base.
     *
     * @param before the configuration before the deletions
     */
    static Optional<Rejected> tooManyRetired(Model before, Pool pool, List<Member> members) {
        long base = weight(members);
        List<Member> retired = members.stream()
                .filter(member -> member.retired() && member.replacedAfter() == 0)
                .toList();
        if (!tooManyRetired(retired.size(), weight(retired), base)) {
            return Optional.empty();
        }
        return Optional.of(Rejections.limit(
                "member.name",
                ("deleting member '%s' would leave retired members with weight %d of %d in the base of pool '%s', but at"
                                + " most a quarter is allowed: compact the pool first")
                        .formatted(newlyRetiredNames(before, retired), weight(retired), base, pool.name())));
    }

    /**
     * Returns true if a base has too many retired members.
     *
     * @param retired the number of retired members
     * @param retiredWeight their total weight
     * @param weight the total weight of the base
     */
    static boolean tooManyRetired(int retired, long retiredWeight, long weight) {
        return retired > 1 && retiredWeight * RETIRED_PART > weight;
    }

    /** Returns the names of the members that this change retires. */
    private static String newlyRetiredNames(Model before, List<Member> retired) {
        return retired.stream()
                .filter(member -> before.members()
                        .find(member.id())
                        .filter(Member::retired)
                        .isEmpty())
                .map(Member::name)
                .collect(Collectors.joining("', '"));
    }

    private static long weight(Collection<Member> members) {
        return members.stream().mapToLong(Member::weight).sum();
    }

    static Outcome update(ConfigTransaction transaction, String poolName, String memberName, Patch<Member> patch) {
        return withMember(
                transaction,
                poolName,
                memberName,
                (pool, member) -> DiscoveryEdits.checkUpdate(pool, member, patch)
                        .map(Outcome.class::cast)
                        .orElseGet(() -> update(transaction, member, patch)));
    }

    private static Outcome update(ConfigTransaction transaction, Member member, Patch<Member> patch) {
        return Edits.patch("member", member, patch, next -> {
            // A field is validated whenever it is set, even to its current value, as in released versions.
            if (patch.sets(MemberFields.WEIGHT) || patch.sets(MemberFields.ADMIN)) {
                transaction.putReweighted(next);
            } else {
                transaction.put(next);
            }
            if (patch.sets(MemberFields.STATIC_MAC)) {
                transaction.putWithMac(next);
            }
        });
    }

    private static Outcome withMember(
            ConfigTransaction transaction,
            String poolName,
            String memberName,
            BiFunction<Pool, Member, Outcome> change) {
        Optional<Pool> pool = transaction.pool(poolName);
        if (pool.isEmpty()) {
            return Rejections.notFound("member.pool", ObjectRef.pool(poolName));
        }
        return transaction
                .member(pool.get().id(), memberName)
                .map(member -> change.apply(pool.get(), member))
                .orElseGet(() -> Rejections.notFound("member.name", ObjectRef.member(poolName, memberName)));
    }

    /** Rejects members that define no valid table. The message names the member, the value and the limit. */
    static Optional<Rejected> checkTableDefined(Pool pool, List<Member> members) {
        List<TableMember> tableMembers = members.stream()
                .map(member -> new TableMember(
                        member.id(), member.key(), member.weight(), member.acceptsTraffic() ? member.weight() : 0))
                .toList();
        return PoolDefinition.of(pool.algorithm(), pool.id(), pool.slots(), tableMembers)
                .validate()
                .map(error -> Rejections.invalid("member.weight", error.message()));
    }

    public static ApplyResult compact(ClusterState state, String poolName, int movedMax) {
        Optional<Pool> pool = state.model().pool(poolName);
        if (pool.isEmpty()) {
            return ApplyResults.notFound(state, "pool.name", ObjectRef.pool(poolName));
        }
        var compaction = Compaction.of(state, pool.get());
        if (compaction.movement().moved() > movedMax) {
            return ApplyResults.rejected(
                    state,
                    Cause.LIMIT,
                    "moved_max",
                    "compacting pool '%s' would move %d of %d slots, but the limit is %d: raise the limit, or compact when traffic is low"
                            .formatted(
                                    poolName,
                                    compaction.movement().moved(),
                                    pool.get().slots(),
                                    movedMax));
        }
        Model next = without(state.model(), compaction.retired());
        Optional<Rejected> disruption =
                OutgoingMembers.of(state, pool.get().id()).isEmpty()
                        ? Optional.empty()
                        : DeletionGuard.check(state, next, pool.get());
        return disruption
                .map(rejection -> new ApplyResult(state, rejection))
                .orElseGet(() -> ApplyResults.changed(state, next, pool.get().id()));
    }

    /** Returns the model without the members. */
    static Model without(Model model, Collection<Member> members) {
        Model next = model;
        for (Member member : members) {
            next = next.withoutMember(member.id());
        }
        return next;
    }
}
