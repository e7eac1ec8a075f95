package io.quorumlb.node.core.health;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.node.core.forwarding.ProbeRoute;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.health.state.ProbeQueue;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.NetworkPolling;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/** Counts the results of this node's probes in start order, and logs and publishes each change of a member's health. */
public final class ProbeResults {
    private ProbeResults() {}

    public static void onProbeFinished(StepContext step, int memberId, long number, ProbeResult result) {
        onProbeFinished(step, memberId, number, result, step.now);
    }

    /** Records a result that arrived at the given time, which may be before this step. */
    public static void onProbeFinished(
            StepContext step, int memberId, long number, ProbeResult result, MonotonicTime at) {
        MemberProbe probe = step.probes().get(memberId);
        Optional<HealthMonitor> monitor = step.monitor(memberId);
        if (probe != null && monitor.isPresent()) {
            MemberProbe noted = probe.withQueue(
                    ProbeRoute.counts(step, memberId, result)
                            ? probe.queue().ended(number, ClosedPorts.judge(step, memberId, result), at)
                            : probe.queue().without(number));
            step.putProbe(memberId, countResults(step, memberId, noted, monitor.get()));
            if ((number == 1 || probe.probesEarly(monitor.get())) && result.success()) {
                ProbeAdmission.onFirstProbeSucceeded(step);
            }
        }
    }

    /**
     * Discards a probe that failed locally. It gives no evidence about the member, and the next probe follows on
     * schedule.
     */
    public static void onProbeNotSent(StepContext step, int memberId, long number, String error) {
        // Deleting a direct pool removes the flows that its last probes are using.
        if (step.monitor(memberId).isPresent()) {
            NetworkPolling.onSendFailure(step, error);
        }
        MemberProbe probe = step.probes().get(memberId);
        if (probe != null) {
            step.putProbe(memberId, probe.withQueue(probe.queue().without(number)));
        }
    }

    /** Discards the probes in flight after a pause: a response may have arrived while the process was not running. */
    public static void onResume(StepContext step) {
        Model model = step.log().cluster().model();
        for (int id : model.members().keySet()) {
            MemberProbe probe = step.probes().get(id);
            if (probe != null && !probe.queue().pending().isEmpty()) {
                step.putProbe(id, probe.withoutPending());
            }
        }
    }

    /** Counts the results that no longer wait for an earlier probe, in start order. */
    static MemberProbe countResults(StepContext step, int memberId, MemberProbe probe, HealthMonitor monitor) {
        MemberProbe after = probe;
        while (after.queue().isFirstSettled(step.now, monitor)) {
            Optional<ProbeQueue.Completed> end = after.queue().first();
            after = after.withQueue(after.queue().withoutFirst());
            if (end.isPresent()) {
                if (!end.get().result().success() && monitor.sendsProbes()) {
                    if (after.lastResult().isEmpty() || (after.up() && !after.failing())) {
                        NeighbourResolution.onFirstProbeFailed(step, memberId);
                    } else if (!end.get().result().hostResponded()) {
                        NeighbourResolution.onProbeUnanswered(step, memberId);
                    }
                }
                after = onResultCounted(step, memberId, monitor, after, count(step, memberId, after, end.get()));
            }
        }
        return after;
    }

    private static MemberProbe count(StepContext step, int memberId, MemberProbe probe, ProbeQueue.Completed end) {
        Model model = step.log().cluster().model();
        Member member = step.probeSchedule().member(model, memberId).orElseThrow();
        return ProbeEvidence.count(
                step,
                model.pools().find(member.poolId()).orElseThrow(),
                member,
                isSilent(step, memberId, probe) ? probe : probe.withSilence(Optional.empty()),
                end);
    }

    /** Returns true if the member's latest probes got no response, and no ARP or ND response has arrived since. */
    static boolean isSilent(StepContext step, int memberId, MemberProbe probe) {
        return probe.silence()
                .flatMap(silence -> step.probeSchedule()
                        .member(step.log().cluster().model(), memberId)
                        .filter(member -> !NeighbourResolution.respondedSince(step, member, silence.since())))
                .isPresent();
    }

    private static MemberProbe onResultCounted(
            StepContext step, int memberId, HealthMonitor monitor, MemberProbe before, MemberProbe after) {
        boolean begins = before.suspicion() == Suspicion.NONE && after.suspicion() == Suspicion.SUSPECT;
        if (before.health().isEmpty()
                && after.up()
                && step.probeSchedule().backlog().isBulk()) {
            // Neither logged nor gossiped by itself: it travels with the next message.
            return after;
        }
        if (!after.health().equals(before.health())) {
            step.markDirty();
            logHealthChange(
                    step,
                    "member-health",
                    memberId,
                    healthName(before.health()),
                    healthName(after.health()),
                    after.detail());
        } else if (after.hostUnreachable() != before.hostUnreachable()) {
            step.markDirty();
            logHealthChange(step, "member-host", memberId, hostState(before), hostState(after), after.detail());
        } else if (after.suspicion() != before.suspicion()) {
            step.markDirty();
            // Rate-limits the log line for a flapping member. Its observations still show every change.
            if (begins && before.recheck().allowance().permits(step.now, monitor.interval(), monitor.fall())) {
                logHealthChange(
                        step, "member-suspect", memberId, healthName(before.health()), "SUSPECT", after.detail());
            }
        }
        step.markDirtyIf(before.unconfirmed() != after.unconfirmed());
        step.markDirtyIf(before.timedOut() && !after.timedOut());
        step.markDirtyIf(before.closedPorts().size() != after.closedPorts().size());
        step.markDirtyIf(
                after.up() && !after.vips().failed().equals(before.vips().failed()));
        // Other changes of the weight travel with the next heartbeat.
        step.markDirtyIf(after.drains() != before.drains());
        return begins ? after.withRecheck(after.recheck().immediately(step.now)) : after;
    }

    private static String hostState(MemberProbe probe) {
        return probe.hostUnreachable() ? "UNREACHABLE" : "REACHABLE";
    }

    private static String healthName(Optional<Health> health) {
        return health.map(Enum::name).orElse("UNKNOWN");
    }

    private static void logHealthChange(
            StepContext step, String code, int memberId, String from, String to, String detail) {
        Member member = step.probeSchedule()
                .member(step.log().cluster().model(), memberId)
                .orElse(null);
        step.logEvent(
                Severity.INFO,
                code,
                "local health check changed member=%s address=%s from=%s to=%s detail=\"%s\"",
                member == null ? memberId : member.name(),
                member == null ? "" : member.key(),
                from,
                to,
                detail);
    }
}
