package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.consensus.revision.MemberTimers.DrainDeadline;
import io.quorumlb.consensus.revision.MemberTimers.Ramp;
import io.quorumlb.consensus.revision.Timers;
import io.quorumlb.feature.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Advances the replicated clock and fires the member timers that are due. All resulting changes form one revision. */
public final class MemberTimerExpiry {
    /** The maximum number of timers per entry. The rest fire when the clock next advances. */
    private static final int DUE_MAX = 1000;

    /** The delay between those retries. It is long because each retry creates a revision. */
    private static final long RETRY_MILLIS = 600_000;

    private MemberTimerExpiry() {}

    public static ApplyResult advanceClock(ClusterState state, long millis) {
        Optional<Outcome.Rejected> farAhead = state.requests().checkClockJump(millis, state.featureLevel());
        if (farAhead.isPresent()) {
            return new ApplyResult(state, farAhead.get());
        }
        ClusterState now = state.withRequests(state.requests().advancedTo(millis));
        long clock = now.requests().clockMillis();
        List<Command.Edit> raises = new ArrayList<>();
        List<Command.Edit> deletions = new ArrayList<>();
        SortedMap<Integer, MemberTimers> remaining = new TreeMap<>(now.timers().members());
        List<Integer> due = now.timers().members().entrySet().stream()
                .filter(entry -> entry.getValue().nextMillis().orElse(Long.MAX_VALUE) <= clock)
                .map(Map.Entry::getKey)
                .limit(DUE_MAX)
                .toList();
        for (int id : due) {
            MemberTimers timers = now.timers().of(id);
            remaining.put(id, remainingTimers(timers, clock));
            now.model()
                    .members()
                    .find(id)
                    .ifPresent(member -> collectEdits(now.model(), member, timers, clock, raises, deletions));
        }
        if (due.isEmpty()) {
            // Upgrades expire only when no timer is due, because one entry creates at most one revision.
            ClusterState next = PoolEdits.expireUpgrades(now);
            return new ApplyResult(next, new Outcome.Done(0, next.revision()));
        }
        ClusterState edited = applyEdits(now, raises, deletions);
        remaining.keySet().removeIf(id -> isDeleted(edited, id));
        if (now.supports(Feature.DELETION_RETRY)) {
            remaining.replaceAll((id, timers) -> now.timers()
                    .of(id)
                    .drain()
                    .filter(end -> end.untilMillis() <= clock)
                    .map(end -> timers.withDrain(Optional.of(nextRetry(end, clock))))
                    .orElse(timers));
        }
        ClusterState next = edited.revision() == now.revision()
                ? edited.withTimersRevision(new Timers(remaining))
                : edited.with(new Timers(remaining));
        return new ApplyResult(next, new Outcome.Done(0, next.revision()));
    }

    /** Schedules the retry relative to the deadline, so the result does not depend on when the clock advanced. */
    private static DrainDeadline nextRetry(DrainDeadline end, long clock) {
        long attempts = (clock - end.untilMillis()) / RETRY_MILLIS;
        return new DrainDeadline(MemberTimers.saturatedAdd(end.untilMillis(), (attempts + 1) * RETRY_MILLIS));
    }

    private static void collectEdits(
            Model model,
            Member member,
            MemberTimers timers,
            long clock,
            List<Command.Edit> raises,
            List<Command.Edit> deletions) {
        String pool = model.pools().find(member.poolId()).map(Pool::name).orElse("");
        if (drainExpired(timers, clock)) {
            deletions.add(new Command.DeleteMember(pool, member.name()));
        } else {
            timers.ramp().flatMap(ramp -> rampStep(ramp, member, pool, clock)).ifPresent(raises::add);
        }
    }

    private static boolean drainExpired(MemberTimers timers, long clock) {
        return timers.drain().filter(end -> end.untilMillis() <= clock).isPresent();
    }

    private static boolean isDeleted(ClusterState state, int id) {
        Member member = state.model().members().get(id);
        // Only the hold of an outgoing member was set after its deletion.
        return member == null || (member.retired() && !OutgoingMembers.contains(state, member));
    }

    private static MemberTimers remainingTimers(MemberTimers timers, long clock) {
        return new MemberTimers(
                timers.hold().filter(hold -> hold.untilMillis() > clock),
                timers.drain().filter(end -> end.untilMillis() > clock),
                timers.ramp().flatMap(ramp -> ramp.at(clock)),
                timers.claim());
    }

    private static Optional<Command.Edit> rampStep(Ramp ramp, Member member, String pool, long clock) {
        int ceiling =
                ramp.at(clock).map(after -> after.ceiling(member.weight())).orElse(member.weight());
        return ceiling == member.ceiling()
                ? Optional.empty()
                : Optional.of(Command.setMemberCeiling(pool, member.name(), ceiling));
    }

    /** Applies the edits. A member that cannot be deleted now stays drained. */
    private static ClusterState applyEdits(
            ClusterState state, List<Command.Edit> raises, List<Command.Edit> deletions) {
        List<Command.Edit> all = new ArrayList<>(raises);
        all.addAll(deletions);
        ApplyResult together = Edits.apply(state, new Command.Batch(all));
        if (together.outcome() instanceof Outcome.Done) {
            return together.state();
        }
        List<Command.Edit> possible = new ArrayList<>(raises);
        ClusterState next = Edits.apply(state, new Command.Batch(possible)).state();
        for (Command.Edit deletion : deletions) {
            possible.add(deletion);
            ApplyResult one = Edits.apply(state, new Command.Batch(possible));
            if (one.outcome() instanceof Outcome.Done) {
                next = one.state();
            } else {
                possible.removeLast();
            }
        }
        return next;
    }
}
