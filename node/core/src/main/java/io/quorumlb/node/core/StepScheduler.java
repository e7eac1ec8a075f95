package io.quorumlb.node.core;

import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.IdSummary;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.health.ProbePhases;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.leader.Successions;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.StepSchedule;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether a step runs the tasks, and when the next step is due.
 *
 * <p>The tasks run on every change, at the {@link ExactTimers}, and on ticks that back off with the time since the last
 * change: from 20 ms while the node is <em>active</em>, to the timer slack while it is <em>idle</em>, to the heartbeat once
 * it is <em>quiet</em>. Most tasks therefore declare no deadline. Waiting for something that is late is not a change.
 */
final class StepScheduler {
    private static final Duration TICK_MIN = Duration.ofMillis(20);

    /** The longest tick while the node waits for a leader, its switch, a handover or the retry of a failed task. */
    private static final Duration WAITING_TICK = Duration.ofMillis(100);

    /** Longer than the retry delays of the tasks. */
    private static final Duration ACTIVE_FOR = Duration.ofMillis(1100);

    /** Longer than the grace periods and the first hold-down that a change may start. */
    private static final Duration QUIET_AFTER = Duration.ofSeconds(12);

    private static final Duration SLACK_MAX = Duration.ofMillis(250);
    private static final int SLACKS_PER_PROBE_INTERVAL = 4;

    private static final IdFilter<MemberProbe> FAILING = new IdFilter<>(MemberProbe::failing);
    private static final IdSummary<Pool, Long> SHORTEST_INTERVAL_MILLIS =
            new IdSummary<>(pool -> pool.monitor().interval().toMillis(), Math::min);

    private StepScheduler() {}

    /** Returns true if the tasks must run, now that the events have been handled. */
    static boolean tasksAreDue(NodeState before, StepContext step, Urgency urgency) {
        boolean confirmsOnly = urgency == Urgency.CONFIRMATION
                || (urgency == Urgency.POLL && isQuiet(step, step.schedule().changedAt()) && isUnchanged(before, step));
        return !confirmsOnly
                || step.now.reached(step.schedule().wakeAt())
                || step.dirty()
                || step.reportChanged()
                || !step.peerRequests().isEmpty()
                || !step.missingRecords().isEmpty()
                || !step.probeSchedule().backlog().isEmpty()
                || step.neighbours().version() != before.neighbours().version()
                || PeerPathProbe.hasRecovered(step)
                || isUrgent(step);
    }

    /** Returns true if periodic reads found the switch and the network as before. */
    private static boolean isUnchanged(NodeState before, StepContext step) {
        return step.datapath().dump().version() == before.datapath().dump().version()
                && step.datapath().verified().isPresent()
                && step.network().view().equals(before.network().view())
                && !step.now.reached(step.network().nextRead());
    }

    /** Schedules the next step after one that ran the tasks. */
    static void onTasksRan(StepContext step, Urgency urgency) {
        StepSchedule before = step.schedule();
        MonotonicTime changedAt =
                urgency == Urgency.CHANGE || step.dirty() || isUrgent(step) ? step.now : before.changedAt();
        Optional<Duration> slack = step.now.reached(changedAt.plus(ACTIVE_FOR))
                ? before.timerSlack()
                        .or(() -> Optional.of(slack(step.log().cluster().model())))
                : Optional.empty();
        schedule(step, changedAt, slack, step.now);
    }

    /** Schedules the next step after one that skipped the tasks. An event may have moved a timer. */
    static void onTasksSkipped(StepContext step) {
        StepSchedule before = step.schedule();
        schedule(step, before.changedAt(), before.timerSlack(), before.tasksRanAt());
    }

    private static void schedule(
            StepContext step, MonotonicTime changedAt, Optional<Duration> slack, MonotonicTime tasksRanAt) {
        Duration tick = slack.isEmpty()
                ? activeTick(step, changedAt, tasksRanAt)
                : isQuiet(step, changedAt) ? slack.get() : min(slack.get(), SLACK_MAX);
        if (isWaiting(step)) {
            tick = min(tick, WAITING_TICK);
        }
        MonotonicTime wakeAt = step.continues()
                ? step.now
                : ExactTimers.next(step, tasksRanAt, tasksRanAt.plus(tick), slack.isEmpty());
        step.setSchedule(new StepSchedule(changedAt, slack, tasksRanAt, wakeAt));
    }

    /** Returns half the time since the change, unless probes or the leader's next scan need a shorter tick. */
    private static Duration activeTick(StepContext step, MonotonicTime changedAt, MonotonicTime tasksRanAt) {
        Model model = step.log().cluster().model();
        Duration tick = min(SLACK_MAX, tasksRanAt.since(changedAt).dividedBy(2));
        // A lower bound of the slack that visits no pool, because the configuration may have just changed.
        Optional<Long> interval = SHORTEST_INTERVAL_MILLIS.of(model.pools());
        if (interval.isPresent()) {
            int ticks = Math.max(SLACKS_PER_PROBE_INTERVAL, model.members().size() / ProbePhases.BURST);
            tick = min(tick, Duration.ofMillis(interval.get() / ticks));
        }
        Optional<MonotonicTime> scan = step.planning().due().earliest().filter(_ -> Proposals.leads(step));
        if (scan.isPresent()) {
            tick = min(tick, scan.get().since(tasksRanAt));
        }
        return tick.compareTo(TICK_MIN) > 0 ? tick : TICK_MIN;
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    /** Returns true if no running timer needs a finer resolution than the heartbeat. */
    private static boolean isQuiet(StepContext step, MonotonicTime changedAt) {
        return step.now.reached(changedAt.plus(QUIET_AFTER))
                && step.log().cluster().timers().members().isEmpty()
                && step.balance().own().isEmpty()
                && step.service().faults().isEmpty()
                && step.service().wantsOut().isEmpty();
    }

    private static boolean isWaiting(StepContext step) {
        return !step.log().caughtUp()
                || step.log().isLeaderless()
                || step.service().stop().isPresent()
                || (step.datapath().verified().isEmpty() && !step.settings().isWitness())
                || !step.probeSchedule().backlog().isEmpty()
                || !step.defects().byTask().isEmpty();
    }

    /** Returns true while a member may need fast probes, or a pool waits for its next primary. Ticks do not back off then. */
    private static boolean isUrgent(StepContext step) {
        return !step.suspicions().isEmpty() || FAILING.anyIn(step.probes()) || Successions.isFencing(step);
    }

    /** Returns the longest tick that the probes allow. */
    private static Duration slack(Model model) {
        double millis = (double) GossipState.PERIOD.toMillis();
        double probesPerMilli = 0;
        for (Pool pool : model.pools().values()) {
            if (!ProbePhases.followHeartbeat(model, pool.monitor())) {
                double interval = (double) pool.monitor().interval().toMillis();
                millis = Math.min(millis, interval / SLACKS_PER_PROBE_INTERVAL);
                probesPerMilli += model.membersOf(pool.id()).size() / interval;
            }
        }
        millis = Math.min(millis, ProbePhases.BURST / probesPerMilli);
        return Duration.ofMillis(Math.max(TICK_MIN.toMillis(), (long) millis));
    }
}
