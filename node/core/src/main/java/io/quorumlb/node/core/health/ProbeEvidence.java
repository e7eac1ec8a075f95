package io.quorumlb.node.core.health;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.health.state.ProbeQueue;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.Unanswered;
import io.quorumlb.node.core.network.Isolation;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Counts one probe result for what it proves. A response always counts. A missing one may be due to an {@link
 * Isolation} of this node, and then the failure is <em>unconfirmed</em>: it takes the member out of traffic, but ends
 * no connection. If the node has lost its peers too, the failure does not count at all.
 */
final class ProbeEvidence {
    /** After a switch's reboot, spanning tree blocks a server's port for 30 s, and the nodes' ports may be edge ports. */
    private static final Duration LATE_PORTS = Duration.ofSeconds(45);

    /** Linux gives up a stalled TCP connection after this time. */
    private static final Duration ISOLATION_MAX = Duration.ofMinutes(15);

    /** The longest interval between the probes of an unconfirmed failure, so that a repair shows soon. */
    private static final Duration RETRY = Duration.ofSeconds(2);

    /** Limits those probes to 200 per second. */
    private static final Duration RETRY_PER_MEMBER = Duration.ofMillis(5);

    private final StepContext step;
    private final HealthMonitor monitor;
    private final ProbeQueue.Completed end;
    private final MemberProbe before;
    private final MemberProbe counted;

    private ProbeEvidence(StepContext step, Pool pool, Member member, MemberProbe before, ProbeQueue.Completed end) {
        this.step = step;
        this.monitor = pool.monitor();
        this.end = end;
        this.before = before;
        MemberProbe after = before.counted(end, monitor, pool.effectiveHostTimeout());
        if (after.probesEarly(monitor)) {
            after = after.withNext(after.next().min(step.now.plus(MemberProbe.START_INTERVAL)));
        } else if (before.probesEarly(monitor)) {
            after = after.withNext(ProbePhases.next(step, member, monitor));
        }
        this.counted = after;
    }

    /** Returns the member's state after the result. */
    static MemberProbe count(StepContext step, Pool pool, Member member, MemberProbe before, ProbeQueue.Completed end) {
        var evidence = new ProbeEvidence(step, pool, member, before, end);
        ProbeResult result = end.result();
        return result.success() || (result.hostResponded() && !result.timedOut())
                ? evidence.afterResponse()
                : evidence.withoutResponse(Isolation.of(step, member));
    }

    /** A failure stays unconfirmed until the responses alone decide the member's health. */
    private MemberProbe afterResponse() {
        if (before.unanswered().isEmpty()) {
            return counted;
        }
        Unanswered period = before.unanswered().get();
        period = end.result().success() ? period : period.afterWrongResponse();
        if (period.confirmed() || before.up() || counted.up() || period.wrongResponses() >= monitor.fall()) {
            return counted.withUnanswered(Optional.empty());
        }
        return retry(counted.withUnanswered(Optional.of(period)), monitor.fastInterval());
    }

    private MemberProbe withoutResponse(Isolation isolation) {
        MonotonicTime start = new MonotonicTime(end.at().nanos() - end.took().toNanos());
        Unanswered period = before.unanswered()
                .orElseGet(() -> new Unanswered(before.lastResult().orElse(start), end.at(), false, 0));
        boolean isolated = isolation.holds();
        boolean ruledOut = !isolated && isolation.isRuledOutSince(period.since());
        if (!ruledOut && !isolated) {
            isolation.test();
        }
        if (!ruledOut && !counted.up() && !isolation.hearsMajority()) {
            // No verdict is possible now, and the first one after the repair must not rest on this probe.
            return afterIsolation(counted.withoutHealth(), period);
        }
        if (isolated && !start.reached(period.since().plus(ISOLATION_MAX))) {
            return afterIsolation(counted, period);
        }
        Optional<MonotonicTime> repair = isolation.endedAt().filter(_ -> !isolated);
        if (repair.filter(at -> !start.reached(at)).isPresent()) {
            return retry(afterIsolation(before.afterGap(), period), monitor.fastInterval());
        }
        if (repair.filter(at -> !period.lastAnswer().reached(at) && !start.reached(at.plus(LATE_PORTS)))
                .isPresent()) {
            return afterIsolation(counted, period);
        }
        if (!ruledOut && !isolated) {
            // The test's response arrives before the next probe ends.
            MemberProbe open = keepReachable(counted).withUnanswered(Optional.of(period.withConfirmed(false)));
            return before.up() ? retry(open, Duration.ZERO) : retryLater(open);
        }
        boolean unproven = counted.silence()
                .filter(silence -> !isolated && !isolation.isRuledOutSince(silence.since()))
                .isPresent();
        return (unproven ? keepReachable(counted) : counted).withUnanswered(Optional.of(period.withConfirmed(true)));
    }

    /** Keeps the host from becoming unreachable by this probe. */
    private MemberProbe keepReachable(MemberProbe probe) {
        return probe.hostUnreachable() ? probe.withSilence(before.silence()) : probe;
    }

    /** The host's silence counts again only from a confirmed failure on. */
    private MemberProbe afterIsolation(MemberProbe probe, Unanswered period) {
        return retryLater(probe.withSilence(Optional.empty()).withUnanswered(Optional.of(period.withConfirmed(false))));
    }

    private MemberProbe retryLater(MemberProbe probe) {
        int members = step.log().cluster().model().members().size();
        return retry(probe, Collections.max(List.of(RETRY, RETRY_PER_MEMBER.multipliedBy(members))));
    }

    /** A member that is still up is suspected, and has fast probes already. */
    private MemberProbe retry(MemberProbe probe, Duration delay) {
        return probe.up() ? probe : probe.withNext(probe.next().min(step.now.plus(delay)));
    }
}
