package io.quorumlb.node.core.state.probe;

import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;

/**
 * One member as this node probes it.
 *
 * @param riseFall what the results amount to
 * @param next when the next probe of the normal rhythm starts
 * @param queue probes that have started and not been counted
 * @param recheck the fast rhythm
 * @param lastResult when the last probe that was counted ended
 * @param detail what the last probe that was counted was answered
 * @param past the latest results, for people
 */
@RecordBuilder
public record MemberProbe(
        RiseFall riseFall,
        MonotonicTime next,
        ProbeQueue queue,
        MemberRecheck recheck,
        Optional<MonotonicTime> lastResult,
        String detail,
        ProbePast past)
        implements MemberProbeBuilder.With {
    public static MemberProbe first(MonotonicTime now) {
        return new MemberProbe(
                RiseFall.UNKNOWN, now, ProbeQueue.EMPTY, MemberRecheck.none(now), Optional.empty(), "", ProbePast.NONE);
    }

    public Optional<Health> health() {
        return riseFall.health();
    }

    public boolean up() {
        return riseFall.health().equals(Optional.of(Health.UP));
    }

    public boolean failing() {
        return suspicion() == Suspicion.SUSPECT;
    }

    public Suspicion suspicion() {
        return riseFall.suspicion();
    }

    /** Returns true if the health rests on a probe that is young enough to count. */
    public boolean fresh(MonotonicTime now, Duration limit) {
        return lastResult.filter(at -> now.since(at).compareTo(limit) <= 0).isPresent();
    }

    /**
     * Returns true if a probe of the normal rhythm is due; one at a time, while nobody doubts the member.
     *
     * @param inFlightMax how many probes may be under way before it
     */
    public boolean due(MonotonicTime now, int inFlightMax) {
        return queue.open().size() < inFlightMax && now.reached(next);
    }

    /** A probe of the normal rhythm has started; the next one follows on its grid. */
    public MemberProbe started(MonotonicTime now, MonotonicTime nextStart, HealthMonitor monitor) {
        return with().next(nextStart)
                .queue(queue.started(now))
                .recheck(recheck.after(now, monitor.fastInterval()))
                .build();
    }

    /** A probe of the fast rhythm has started. */
    public MemberProbe rechecked(MonotonicTime now, HealthMonitor monitor) {
        return with().queue(queue.started(now))
                .recheck(recheck.spent(now, monitor.interval()).after(now, monitor.fastInterval()))
                .build();
    }

    /** Counts one result. */
    public MemberProbe counted(ProbeQueue.End end, HealthMonitor monitor) {
        RiseFall after = riseFall.after(end.result().success(), monitor.rise(), monitor.fall());
        return with().riseFall(after)
                .lastResult(Optional.of(end.at()))
                .detail(end.result().answer())
                .past(past.with(end, !after.health().equals(riseFall.health())))
                .build();
    }
}
