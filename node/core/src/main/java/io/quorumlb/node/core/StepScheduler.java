package io.quorumlb.node.core;

import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.gateway.PeerPathProbe;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.StepSchedule;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a step runs the tasks, and when the next step is due.
 *
 * <p>After any change a node is <em>active</em> and checks its timers every 20 ms. An <em>idle</em> node sleeps until its
 * next heartbeat, a peer's timeout or the end of its timer slack, which coalesces probes and all slower timers. A task
 * therefore declares no deadline: its retries follow a change, and any other timer is late by the slack at most.
 */
final class StepScheduler {
    private static final Duration ACTIVE_PERIOD = Duration.ofMillis(20);

    /** Longer than the retry delays of the tasks. */
    private static final Duration ACTIVE_FOR = Duration.ofMillis(1100);

    private static final Duration SLACK_MAX = Duration.ofMillis(250);
    private static final int SLACKS_PER_PROBE_INTERVAL = 4;

    /** The average number of probes that the slack may gather into one burst. */
    private static final int PROBE_BURST = 50;

    private static final IdFilter<MemberProbe> FAILING = new IdFilter<>(MemberProbe::failing);

    /** The work that a step's events require, in ascending order. */
    enum Urgency {
        /** They only confirm what the node knows. */
        CONFIRMATION,
        /** They are periodic, and the tasks must evaluate them. */
        ROUTINE,
        /** They make the node active. */
        CHANGE
    }

    private StepScheduler() {}

    /** Classifies events against the state before them. Their handlers may still mark the step dirty. */
    static Urgency urgency(NodeState state, List<NodeEvent> events) {
        return events.stream()
                .map(event -> urgency(state, event))
                .max(Comparator.naturalOrder())
                .orElse(Urgency.ROUTINE);
    }

    private static Urgency urgency(NodeState state, NodeEvent event) {
        return switch (event) {
            case NodeEvent.ProbeFinished _, NodeEvent.LeaseWritten _, NodeEvent.LeaseConfirmed _ ->
                Urgency.CONFIRMATION;
            case NodeEvent.GossipReceived(var _, var message) ->
                message.deltas().stream().allMatch(StepScheduler::hasOnlyCounts)
                        ? Urgency.CONFIRMATION
                        : Urgency.CHANGE;
            case NodeEvent.NeighbourUpdates updates ->
                hasNewMac(state, updates) ? Urgency.CHANGE : Urgency.CONFIRMATION;
            case NodeEvent.Tick _,
                    NodeEvent.SwitchRead _,
                    NodeEvent.PoolsRead _,
                    NodeEvent.NetworkRead _,
                    NodeEvent.NameResolved _,
                    NodeEvent.StatusObserved _,
                    NodeEvent.SourceNatObserved _,
                    NodeEvent.ConnectionsCounted _,
                    NodeEvent.AnnouncementRead _,
                    NodeEvent.CertificatesChecked _ -> Urgency.ROUTINE;
            // The safe choice for a new kind of event.
            default -> Urgency.CHANGE;
        };
    }

    /** Connection counts change every second under load, and a periodic task reads them. */
    private static boolean hasOnlyCounts(RecordDelta delta) {
        return !delta.entries().isEmpty()
                && delta.entries().stream().allMatch(entry -> entry.key().kind() == EntryKey.COUNTS);
    }

    private static boolean hasNewMac(NodeState state, NodeEvent.NeighbourUpdates event) {
        return event.updates().stream().anyMatch(update -> {
            var known = state.neighbours().byKey().get(new NeighbourKey(update.interfaceName(), update.address()));
            return known != null && !known.learned().equals(Optional.of(update.mac()));
        });
    }

    /** Returns true if the tasks must run, now that the events have been handled. */
    static boolean tasksAreDue(StepContext step, Urgency urgency) {
        return urgency != Urgency.CONFIRMATION
                || step.now.reached(step.schedule().wakeAt())
                || step.dirty()
                || !step.peerRequests().isEmpty()
                || !step.missingRecords().isEmpty()
                || !step.schedule().idle()
                || isWaiting(step);
    }

    /** Schedules the next step after one that ran the tasks. */
    static void onTasksRan(StepContext step, Urgency urgency) {
        StepSchedule before = step.schedule();
        boolean endsActivity = !before.idle() && step.now.reached(before.activeUntil());
        if (urgency == Urgency.CHANGE || step.dirty() || isWaiting(step) || (endsActivity && suspectsMember(step))) {
            schedule(step, step.now.plus(ACTIVE_FOR), Optional.empty(), step.now);
        } else {
            Optional<Duration> slack =
                    endsActivity ? Optional.of(slack(step.log().cluster().model())) : before.timerSlack();
            schedule(step, before.activeUntil(), slack, step.now);
        }
    }

    /** Schedules the next step after one that skipped the tasks. A heartbeat may have extended a peer's timeout. */
    static void onTasksSkipped(StepContext step) {
        schedule(
                step,
                step.schedule().activeUntil(),
                step.schedule().timerSlack(),
                step.schedule().tasksRanAt());
    }

    private static void schedule(
            StepContext step, MonotonicTime activeUntil, Optional<Duration> slack, MonotonicTime tasksRanAt) {
        MonotonicTime wakeAt = step.continues() ? step.now : tasksRanAt.plus(slack.orElse(ACTIVE_PERIOD));
        if (slack.isPresent()) {
            wakeAt = wakeAt.min(step.gossip().nextHeartbeat());
            wakeAt = PeerPathProbe.nextTimeout(step).map(wakeAt::min).orElse(wakeAt);
        }
        step.setSchedule(new StepSchedule(activeUntil, slack, tasksRanAt, wakeAt));
    }

    /** Returns true if the node waits for a leader, a peer, its switch, room for probes or the retry of a failed task. */
    private static boolean isWaiting(StepContext step) {
        return !step.log().caughtUp()
                || step.log().isLeaderless()
                || !step.gateways().paths().isEmpty()
                || step.gossip().peers().values().stream().anyMatch(PeerRecord::isBehind)
                || (step.datapath().verified().isEmpty() && !step.settings().isWitness())
                || step.datapath().readAgainAt().isPresent()
                || !step.probeSchedule().backlog().isEmpty()
                || !step.defects().byTask().isEmpty();
    }

    /** Returns true if a member may need fast probes. A suspicion begins with a change, so an idle node has none. */
    private static boolean suspectsMember(StepContext step) {
        return !step.suspicions().byMember().isEmpty() || FAILING.anyIn(step.probes());
    }

    private static Duration slack(Model model) {
        double millis = (double) SLACK_MAX.toMillis();
        double probesPerMilli = 0;
        for (Pool pool : model.pools().values()) {
            double interval = (double) pool.monitor().interval().toMillis();
            millis = Math.min(millis, interval / SLACKS_PER_PROBE_INTERVAL);
            probesPerMilli += model.membersOf(pool.id()).size() / interval;
        }
        millis = Math.min(millis, PROBE_BURST / probesPerMilli);
        return Duration.ofMillis(Math.max(ACTIVE_PERIOD.toMillis(), (long) millis));
    }
}
