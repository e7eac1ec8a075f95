package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.DiscoveredMember;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ApplyResults;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Discovery;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.consensus.revision.Timers;
import io.quorumlb.maglev.TableMember;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Applies the leader's changes to discovered members. They pass the same validation as an operator's. */
public final class DiscoveryCommands {
    private DiscoveryCommands() {}

    public static ApplyResult sync(ClusterState state, Command.SyncDiscovered sync) {
        Optional<Pool> found = state.model()
                .pools()
                .find(sync.poolId())
                .filter(pool -> pool.dns().isPresent() && !isStale(state, pool, sync));
        if (found.isEmpty()) {
            return ApplyResults.rejected(
                    state,
                    Outcome.Cause.STALE,
                    "revision",
                    "pool %d has changed since revision %d and generation %d"
                            .formatted(sync.poolId(), sync.revision(), sync.generation()));
        }
        Optional<Outcome.Rejected> farAhead = state.requests().checkClockJump(sync.atMillis(), state.featureLevel());
        if (farAhead.isPresent()) {
            return new ApplyResult(state, farAhead.get());
        }
        Pool pool = found.get();
        ApplyResult edited =
                edit(state.withRequests(state.requests().advancedTo(sync.atMillis())), pool, sync.members());
        if (edited.outcome() instanceof Outcome.Rejected rejection) {
            return new ApplyResult(state, rejection);
        }
        IdMap<String> problems = state.discoveryProblems();
        ClusterState next = withDeadlines(state, edited.state(), pool)
                .withDiscoveryProblems(
                        sync.problem().isEmpty()
                                ? problems.without(pool.id())
                                : problems.with(pool.id(), sync.problem()));
        return new ApplyResult(next, new Outcome.Done(pool.id(), next.revision()));
    }

    /** Writes to other pools do not count, so that no write load can stop discovery. */
    private static boolean isStale(ClusterState state, Pool pool, Command.SyncDiscovered sync) {
        return pool.meta().revision() > sync.revision()
                || (!sync.members().isEmpty() && !state.isCurrent(pool.id(), sync.generation()))
                || state.model().membersOf(pool.id()).stream()
                        .anyMatch(member -> member.meta().revision() > sync.revision());
    }

    private static ApplyResult edit(ClusterState state, Pool pool, List<DiscoveredMember> members) {
        var transaction = new ConfigTransaction(state, Edits.RUN_TO_COMPLETION);
        for (DiscoveredMember member : members) {
            if (put(transaction, pool, member) instanceof Outcome.Rejected rejection) {
                return new ApplyResult(state, rejection);
            }
        }
        return Edits.commit(transaction, pool.id(), ConfigValidator.ValidationError::rejection);
    }

    private static Outcome put(ConfigTransaction transaction, Pool pool, DiscoveredMember desired) {
        String name = Discovery.memberName(desired.key());
        transaction.setSubject(new ObjectRef(ObjectKind.MEMBER, pool.name() + "/" + name));
        if (desired.weight() < 0 || desired.weight() > TableMember.WEIGHT_MAX) {
            return Rejections.invalid(
                    "member.weight", "weight %d is outside 0..%d".formatted(desired.weight(), TableMember.WEIGHT_MAX));
        }
        Optional<Discovery> discovery = Optional.of(desired.discovery());
        Optional<Member> present = transaction
                .member(pool.id(), name)
                .filter(member -> member.key().equals(desired.key()));
        if (present.isEmpty()) {
            String segment = transaction
                    .before()
                    .model()
                    .segments()
                    .find(desired.segmentId())
                    .map(Segment::name)
                    .orElse("");
            var member = new Member(0, 0, 0, name, desired.key(), desired.weight(), AdminState.ENABLED);
            return MemberEdits.create(
                    transaction, new Command.CreateMember(pool.name(), segment, member.withDiscovery(discovery)));
        }
        Member member = present.get();
        // An operator's ceiling survives a new weight. A ramp ends, so its ceiling must not stay behind.
        boolean endsRamp =
                transaction.before().timers().of(member.id()).ramp().isPresent() && desired.weight() != member.weight();
        int ceiling = member.ceiling() == member.weight() || endsRamp
                ? desired.weight()
                : Math.min(member.ceiling(), desired.weight());
        transaction.putReweighted(
                member.withWeight(desired.weight()).withCeiling(ceiling).withDiscovery(discovery));
        return Edits.success(member.id());
    }

    /** Gives each removed member a deadline, and cancels that of a member that has returned. */
    private static ClusterState withDeadlines(ClusterState before, ClusterState edited, Pool pool) {
        var deadline = new MemberTimers.DrainDeadline(MemberTimers.saturatedAdd(
                edited.requests().clockMillis(),
                pool.dns().orElseThrow().drain().toMillis()));
        SortedMap<Integer, MemberTimers> members = new TreeMap<>(edited.timers().members());
        for (Member member : edited.model().presentMembersOf(pool.id())) {
            MemberTimers own = edited.timers().of(member.id());
            if (member.discovery().isPresent()) {
                members.put(
                        member.id(),
                        own.withDrain(
                                member.is(Discovery.State.REMOVED)
                                        ? Optional.of(own.drain().orElse(deadline))
                                        : Optional.empty()));
            }
        }
        var timers = new Timers(members);
        if (timers.equals(edited.timers())) {
            return edited;
        }
        return edited.revision() == before.revision() ? edited.withTimersRevision(timers) : edited.with(timers);
    }
}
