package io.quorumlb.node.core.health.state;

import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;

/**
 * This node's probe state for one member.
 *
 * @param riseFall the health derived from the results
 * @param starting true from the first probe, a change of the check or an enable, until the member has passed its check
 * @param next the start of the next regular probe
 * @param queue the probes that have started and are not counted yet
 * @param recheck the state of the fast probes
 * @param lastResult the end of the last counted probe
 * @param detail the response to the last counted probe
 * @param history the latest results, for display
 * @param silence the current period without a response from the host; empty unless the member is down
 * @param unanswered the current period of probes without a response to the check
 * @param slow true while the member is up and probed too rarely for a fresh observation
 * @param reportedWeight the weight that the member reported to the last successful probe
 * @param wrongResponse true if a probe since that one has failed otherwise than by a timeout
 * @param vips the results at the pool's VIPs since this node's start
 * @param closedPorts as in the last counted result
 */
@RecordBuilder
public record MemberProbe(
        RiseFall riseFall,
        boolean starting,
        MonotonicTime next,
        ProbeQueue queue,
        MemberRecheck recheck,
        Optional<MonotonicTime> lastResult,
        String detail,
        ProbeHistory history,
        Optional<HostSilence> silence,
        Optional<Unanswered> unanswered,
        boolean slow,
        OptionalInt reportedWeight,
        boolean wrongResponse,
        VipResults vips,
        SortedMap<Integer, String> closedPorts)
        implements MemberProbeBuilder.With {
    /** The longest time between the probes of a starting member whose health is unsettled. */
    public static final Duration START_INTERVAL = Duration.ofSeconds(1);

    /** The members that this node sees down. */
    public static final IdFilter<MemberProbe> DOWN =
            new IdFilter<>(probe -> probe.health().orElse(Health.UP) == Health.DOWN);

    public static MemberProbe first(MonotonicTime now) {
        return new MemberProbe(
                RiseFall.UNKNOWN,
                true,
                now,
                ProbeQueue.EMPTY,
                MemberRecheck.none(now),
                Optional.empty(),
                "",
                ProbeHistory.NONE,
                Optional.empty(),
                Optional.empty(),
                false,
                OptionalInt.empty(),
                false,
                VipResults.NONE,
                Collections.emptySortedMap());
    }

    public Optional<Health> health() {
        return riseFall.health();
    }

    public boolean up() {
        return riseFall.health().equals(Optional.of(Health.UP));
    }

    /** Returns true if the member is down and its host has stopped responding to anything. */
    public boolean hostUnreachable() {
        return silence.filter(HostSilence::unreachable).isPresent();
    }

    /** Returns true if the member is down, and an isolation of this node may be the cause. */
    public boolean unconfirmed() {
        return unanswered.filter(period -> !period.confirmed()).isPresent()
                && health().equals(Optional.of(Health.DOWN));
    }

    /** Returns true if the member is down only because its probes time out. */
    public boolean timedOut() {
        return !wrongResponse && health().equals(Optional.of(Health.DOWN));
    }

    /** Returns true if the member last reported weight 0. */
    public boolean drains() {
        return reportedWeight.orElse(1) == 0;
    }

    public boolean failing() {
        return suspicion() == Suspicion.SUSPECT;
    }

    public Suspicion suspicion() {
        return riseFall.suspicion();
    }

    /** Returns true if the next probe comes sooner than the monitor's interval, because the member is starting. */
    public boolean probesEarly(HealthMonitor monitor) {
        return starting
                && !riseFall.settled()
                && !failing()
                && monitor.interval().compareTo(START_INTERVAL) > 0;
    }

    /** Makes a probe due, and lets only the results from then on change the member's health. */
    public MemberProbe restarted(MonotonicTime now) {
        return with().riseFall(riseFall.restarted())
                .starting(true)
                .next(now)
                .queue(queue.cleared())
                .build();
    }

    /** Returns true if the last result is fresh enough to count. */
    public boolean fresh(MonotonicTime now, Duration limit) {
        return lastResult.filter(at -> now.since(at).compareTo(limit) <= 0).isPresent();
    }

    /** Records the start of a regular probe and schedules the next. */
    public MemberProbe started(MonotonicTime now, MonotonicTime nextStart, HealthMonitor monitor) {
        return with().next(probesEarly(monitor) ? nextStart.min(now.plus(START_INTERVAL)) : nextStart)
                .queue(queue.started(now))
                .recheck(recheck.after(now, monitor.fastInterval()))
                .build();
    }

    /** Records the start of a fast probe. */
    public MemberProbe rechecked(MonotonicTime now, HealthMonitor monitor) {
        return with().queue(queue.started(now))
                .recheck(recheck.spent(now, monitor.interval()).after(now, monitor.fastInterval()))
                .build();
    }

    /** Makes the next regular probe due, at the cost of an extra one. A suspected member has fast probes already. */
    public MemberProbe hastened(MonotonicTime now, HealthMonitor monitor) {
        boolean waits = up() && !failing() && queue.pending().isEmpty() && !now.reached(next);
        // Only a full allowance is charged, so that the fast probes after a failure are not held up.
        return waits && recheck.allowance().permits(now, monitor.interval(), 1)
                ? with().next(now)
                        .recheck(recheck.spent(now, monitor.interval()))
                        .build()
                : this;
    }

    /** Discards the probes that are not counted yet. */
    public MemberProbe withoutPending() {
        return afterGap().withQueue(queue.cleared());
    }

    /** Returns the state after a discarded probe. */
    public MemberProbe afterGap() {
        return withRiseFall(riseFall.afterGap());
    }

    /** Discards the results so far. The node then has no observation of the member. */
    public MemberProbe withoutHealth() {
        return withRiseFall(RiseFall.UNKNOWN);
    }

    /** Counts one result. */
    public MemberProbe counted(ProbeQueue.Completed end, HealthMonitor monitor, Duration hostTimeout) {
        RiseFall after = riseFall.after(end.result().success(), monitor.rise(), monitor.fall());
        boolean silent = !end.result().hostResponded() && after.health().equals(Optional.of(Health.DOWN));
        return with().riseFall(after)
                .starting(starting && !(end.result().success() && after.settled()))
                .silence(
                        silent
                                ? silence.map(period -> period.after(end, hostTimeout))
                                        .or(() -> Optional.of(new HostSilence(end.at(), false)))
                                : Optional.empty())
                .slow(slow && end.result().success())
                .lastResult(Optional.of(end.at()))
                .reportedWeight(end.result().success() ? end.result().reportedWeight() : reportedWeight)
                .wrongResponse(!end.result().success()
                        && (wrongResponse || !end.result().timedOut()))
                .detail(end.result().text())
                .vips(vips.after(end.result().vips()))
                .closedPorts(end.result().closedPorts())
                .history(history.with(end, !after.health().equals(riseFall.health())))
                .build();
    }
}
