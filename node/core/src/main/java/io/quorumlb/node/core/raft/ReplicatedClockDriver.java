package io.quorumlb.node.core.raft;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.raft.state.ReplicatedClock;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Advances the replicated clock, on the leader, while member timers are pending. It proposes the time when the first
 * timer is due, once per term, and periodically, so that a restarted node extrapolates from a recent value. Without timers it
 * does so daily, because a write is rejected if its time is ten years beyond the replicated clock.
 */
public final class ReplicatedClockDriver {

    private static final Duration REFRESH = Duration.ofMinutes(1);
    private static final Duration IDLE_REFRESH = Duration.ofDays(1);

    private ReplicatedClockDriver() {}

    /** Notes that an entry has been committed just now. */
    static void onCommitted(StepContext step) {
        step.setClock(step.log().clock().committed(step.now));
    }

    public static void onLogAdvanced(StepContext step, ClusterState old, ClusterState cluster) {
        step.setClock(step.log().clock().advanced(old, cluster, step.now));
        if (step.log().caughtUp()) {
            old.timers().members().forEach((id, timers) -> logExpiredTimers(step, cluster, id, timers));
        }
    }

    private static void logExpiredTimers(StepContext step, ClusterState cluster, int memberId, MemberTimers before) {
        MemberTimers after = cluster.timers().of(memberId);
        cluster.model().members().find(memberId).ifPresent(member -> {
            if (before.hold().isPresent() && after.hold().isEmpty()) {
                step.logEvent(Severity.INFO, "hold-over", "member hold expired member=%s", member.name());
            }
            long clock = cluster.requests().clockMillis();
            boolean due =
                    before.drain().filter(end -> end.untilMillis() <= clock).isPresent();
            if (due && !after.drain().equals(before.drain()) && !member.retired() && !member.acceptsTraffic()) {
                step.logEvent(
                        Severity.WARNING,
                        "drain-not-ended",
                        "could not delete the drained member at its deadline, so it stays drained; make other members eligible first member=%s",
                        member.name());
            }
        });
    }

    public static void tick(StepContext step) {
        ClusterState cluster = step.log().cluster();
        OptionalLong next = cluster.timers().nextMillis();
        long term = step.log().leadership().term();
        ReplicatedClock clock = step.log().clock();
        long millis = clock.estimate(cluster, step.now);
        boolean old = step.now.since(clock.at()).compareTo(next.isPresent() ? REFRESH : IDLE_REFRESH) >= 0;
        boolean due = next.isPresent() && (millis >= next.getAsLong() || clock.term() != term);
        if ((old || due) && Proposals.mayPropose(step, ProposalTopic.CLOCK.key())) {
            step.setClock(clock.proposedIn(term));
            Proposals.propose(step, ProposalTopic.CLOCK.key(), new Command.AdvanceClock(millis));
        }
    }
}
