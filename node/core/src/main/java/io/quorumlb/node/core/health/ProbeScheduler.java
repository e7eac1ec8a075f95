package io.quorumlb.node.core.health;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Suspicion;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.DeletedMemberProbes;
import io.quorumlb.node.core.forwarding.ProbeRoute;
import io.quorumlb.node.core.forwarding.ProbeSource;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.health.state.ProbeBacklog;
import io.quorumlb.node.core.health.state.ProbeQueue;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeSchedule;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.memo.Deadlines;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.NetworkPolling;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Schedules health probes of the members, sent from this node's local addresses. */
public final class ProbeScheduler {
    /** The polling period for a member that is suspected, or to which the switch has no path yet. */
    private static final Duration RETRY = Duration.ofMillis(20);

    private static final int RETRIES_PER_PERIOD = 500;

    private ProbeScheduler() {}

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
                            ? probe.queue().ended(number, result, at)
                            : probe.queue().without(number));
            step.putProbe(memberId, countResults(step, memberId, noted, monitor.get()));
            if (number == 1 && result.success()) {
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
    private static MemberProbe countResults(StepContext step, int memberId, MemberProbe probe, HealthMonitor monitor) {
        MemberProbe after = probe;
        while (after.queue().isFirstSettled(step.now, monitor)) {
            Optional<ProbeQueue.Completed> end = after.queue().first();
            after = after.withQueue(after.queue().withoutFirst());
            if (end.isPresent()) {
                if (!end.get().result().success() && monitor.sendsProbes()) {
                    NeighbourResolution.onProbeFailed(step, memberId);
                }
                MemberProbe before = after;
                MemberProbe counted = isSilent(step, memberId, before) ? before : before.withSilence(Optional.empty());
                after = onResultCounted(step, memberId, monitor, before, counted.counted(end.get(), monitor));
            }
        }
        return after;
    }

    /** Returns true if the member's latest probes got no response, and no ARP or ND response has arrived since. */
    private static boolean isSilent(StepContext step, int memberId, MemberProbe probe) {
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
        step.markDirtyIf(before.timedOut() && !after.timedOut());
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

    public static void tick(StepContext step) {
        SuspicionHandler.tick(step);
        Model model = step.log().cluster().model();
        IdMap<Member> deleted = DeletedMemberProbes.members(step);
        IdMap<Member> deletedBefore = step.probeSchedule().deleted();
        removeDeletedMembers(step, model, deleted);
        SortedSet<Integer> due = membersDue(step);
        due.addAll(deleted.changedSince(deletedBefore));
        step.setProbeSchedule(step.probeSchedule().withDeleted(deleted));
        var admission = new ProbeAdmission(step);
        SortedMap<Integer, ProbeSample> samples = new TreeMap<>();
        Deadlines deadlines = step.probeSchedule().deadlines();
        for (OptionalInt id = admission.poll(); id.isPresent(); id = admission.poll()) {
            deadlines = schedule(step, id.getAsInt(), deadlines, samples, admission);
        }
        for (int id : due) {
            deadlines = schedule(step, id, deadlines, samples, admission);
        }
        ProbeBacklog backlog = admission.backlog();
        if (backlog.isBulk() && !step.probeSchedule().backlog().isBulk()) {
            step.logEvent(
                    Severity.INFO,
                    "first-probes-queued",
                    "many members wait for their first probe; most that are up get no log line members=%d",
                    backlog.unprobed().byId().size());
        }
        step.setProbeSchedule(new ProbeSchedule(model, step.probes(), deadlines, backlog, deleted));
    }

    /** Returns the members whose probes need scheduling now. */
    private static SortedSet<Integer> membersDue(StepContext step) {
        Model before = step.probeSchedule().model();
        Model now = step.log().cluster().model();
        SortedSet<Integer> due = new TreeSet<>(now.members().changedSince(before.members()));
        for (int pool : now.pools().changedSince(before.pools())) {
            step.probeSchedule().probedOf(now, pool).forEach(member -> due.add(member.id()));
        }
        due.addAll(step.probes().changedSince(step.probeSchedule().probes()));
        due.addAll(step.suspicions().byMember().keySet());
        due.addAll(step.probeSchedule().deadlines().due(step.now));
        return due;
    }

    private static void removeDeletedMembers(StepContext step, Model model, IdMap<Member> probed) {
        SortedSet<Integer> changed = new TreeSet<>(
                model.members().changedSince(step.probeSchedule().model().members()));
        changed.addAll(step.probeSchedule().deleted().keySet());
        for (int id : changed) {
            Member member = model.members().get(id);
            if ((member == null || member.retired()) && !probed.containsKey(id)) {
                step.setProbes(step.probes().without(id));
            }
        }
    }

    /** Starts a member's probe if one is due, and returns the deadlines with the member's next one. */
    private static Deadlines schedule(
            StepContext step,
            int id,
            Deadlines deadlines,
            SortedMap<Integer, ProbeSample> samples,
            ProbeAdmission admission) {
        Model model = step.log().cluster().model();
        Member member = step.probeSchedule().probed(model, id).orElse(null);
        Pool pool = member == null ? null : model.pools().get(member.poolId());
        if (member == null || pool == null) {
            return deadlines.without(id);
        }
        tick(
                step,
                member,
                pool.monitor(),
                samples.computeIfAbsent(pool.id(), _ -> new ProbeSample(step, pool)),
                admission);
        Optional<MemberProbe> probe = step.probes().find(id);
        Optional<MonotonicTime> settles = probe.flatMap(known -> known.queue().firstSettlesAt(pool.monitor()));
        if (admission.isWaiting(id)) {
            return settles.map(time -> deadlines.with(id, time)).orElseGet(() -> deadlines.without(id));
        }
        return deadlines.with(
                id, probe.map(known -> deadline(step, known, settles)).orElseGet(() -> pathRetry(step)));
    }

    private static MonotonicTime deadline(StepContext step, MemberProbe probe, Optional<MonotonicTime> settles) {
        if (probe.failing() || probe.recheck().granted() > 0) {
            // The schedule of a suspected member also depends on other nodes and on rate limits.
            MonotonicTime retry = step.now.plus(RETRY);
            return step.now.reached(probe.recheck().next())
                    ? retry
                    : retry.min(probe.recheck().next());
        }
        MonotonicTime next = settles.orElse(probe.next());
        return step.now.reached(next) ? pathRetry(step) : next;
    }

    /** While the switch is empty, all members lack a path, and polling them must leave time to install it. */
    private static MonotonicTime pathRetry(StepContext step) {
        long periods = 1L + step.log().cluster().model().members().size() / RETRIES_PER_PERIOD;
        return step.now.plus(Duration.ofNanos(RETRY.toNanos() * periods));
    }

    private static void tick(
            StepContext step, Member member, HealthMonitor monitor, ProbeSample sample, ProbeAdmission admission) {
        MemberProbe known = step.probes().get(member.id());
        MemberProbe probe =
                known == null ? MemberProbe.first(step.now) : countResults(step, member.id(), known, monitor);
        boolean suspected = step.suspicions().isSuspected(member.id(), step.now);
        if (!suspected && probe.recheck().granted() > 0) {
            probe = probe.withRecheck(probe.recheck().withoutGrant());
        }
        boolean fast = probe.failing() || (suspected && probe.recheck().granted() > 0 && probe.up());
        // A probe that times out must not delay the fast probes.
        int inFlightMax = fast ? inFlightMax(monitor) : 1;
        boolean spaced = step.now.reached(probe.recheck().next());
        boolean normal = probe.isDue(step.now, inFlightMax) && (spaced || !fast);
        if (!normal
                && fast
                && spaced
                && probe.queue().pending().size() < inFlightMax
                && probe.recheck().allowance().permits(step.now, monitor.interval(), monitor.fall())) {
            recheck(step, member, monitor, probe, admission);
            return;
        }
        if (normal && probe.slow() != sample.isSlow(member, probe)) {
            probe = probe.withSlow(!probe.slow());
        }
        if (normal && probe.slow() && !sample.isDue(member, probe)) {
            step.putProbe(member.id(), probe.withNext(ProbePhases.next(step, member, monitor)));
            return;
        }
        Optional<ProbeRoute> route = normal ? route(step, member) : Optional.empty();
        if (route.isPresent() && admission.admit(member.id())) {
            MemberProbe started = probe.started(step.now, ProbePhases.next(step, member, monitor), monitor);
            start(step, member, monitor, route.get(), started);
        } else if (known != null && !probe.equals(known)) {
            step.putProbe(member.id(), probe);
        }
    }

    /** Starts an extra probe, unless the node-wide budget for extra probes is exhausted. */
    private static void recheck(
            StepContext step, Member member, HealthMonitor monitor, MemberProbe probe, ProbeAdmission admission) {
        Optional<ProbeRoute> route = route(step, member);
        if (route.isEmpty() || (step.rechecks().permits(step.now) && !admission.admit(member.id()))) {
            step.putProbe(member.id(), probe);
        } else if (step.rechecks().permits(step.now)) {
            step.setRechecks(step.rechecks().spend(step.now));
            start(step, member, monitor, route.get(), probe.rechecked(step.now, monitor));
        } else {
            step.setRechecks(step.rechecks().skip());
            step.putProbe(member.id(), probe.withRecheck(probe.recheck().after(step.now, monitor.fastInterval())));
        }
    }

    private static void start(
            StepContext step, Member member, HealthMonitor monitor, ProbeRoute route, MemberProbe started) {
        step.putProbe(member.id(), started);
        if (!monitor.sendsProbes()) {
            long number = started.queue().lastNumber();
            NeighbourCheck.result(step, member)
                    .ifPresentOrElse(
                            result -> onProbeFinished(step, member.id(), number, result),
                            () -> step.putProbe(
                                    member.id(),
                                    started.withQueue(started.queue().without(number))));
            return;
        }
        step.emit(new NodeEffect.Probe(new ProbeTarget(
                member.id(),
                started.queue().lastNumber(),
                member.key(),
                monitor,
                route.source(),
                route.vips(),
                isSilent(step, member.id(), started),
                StandbyPortCheck.applies(step.log().cluster(), member),
                step.log()
                        .cluster()
                        .model()
                        .pools()
                        .find(member.poolId())
                        .map(Pool::furtherPorts)
                        .orElse(List.of()))));
    }

    private static Optional<ProbeRoute> route(StepContext step, Member member) {
        return source(step, member).flatMap(source -> ProbeRoute.to(step, member, source));
    }

    /** Returns the limit on overlapping fast probes: the number that fits into one timeout, plus one. */
    private static int inFlightMax(HealthMonitor monitor) {
        long fast = monitor.fastInterval().toNanos();
        return Math.toIntExact((monitor.timeout().toNanos() + fast - 1) / fast) + 1;
    }

    private static Optional<IpAddress> source(StepContext step, Member member) {
        // Cached per step: hundreds of probes may start from the same few addresses.
        return step.probeSource(
                new StepContext.ProbeSourceKey(
                        member.segmentId(), member.key().address().family()),
                _ -> ProbeSource.of(step, member) instanceof ProbeSource.Found(IpAddress address)
                        ? Optional.of(address)
                        : Optional.empty());
    }
}
