package io.quorumlb.node.core.health;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.DeletedMemberProbes;
import io.quorumlb.node.core.forwarding.ProbeRoute;
import io.quorumlb.node.core.forwarding.ProbeSource;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.health.state.ProbeBacklog;
import io.quorumlb.node.core.health.state.ProbeSchedule;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.memo.Deadlines;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.path.PathResults;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Schedules this node's health probes. Each member gets one regular probe per interval. While this node or a peer
 * suspects a member, fast probes run in between, so that all nodes reach a verdict together. A starting member
 * gets early probes, so that a long interval does not keep it from serving.
 *
 * <p>{@link ProbeAdmission} limits the probes in flight, {@link ProbeSample} thins them out in a large cluster, and
 * {@link ProbeResults} counts the results.
 */
public final class ProbeScheduler {
    /** The polling period for a member that is suspected, or to which the switch has no path yet. */
    private static final Duration RETRY = Duration.ofMillis(20);

    private static final int RETRIES_PER_PERIOD = 500;

    private enum DueProbe {
        NONE,
        REGULAR,
        FAST
    }

    private ProbeScheduler() {}

    public static void tick(StepContext step) {
        SuspicionHandler.tick(step);
        Model model = step.log().cluster().model();
        ProbeSchedule updated = step.probeSchedule().withDeleted(DeletedMemberProbes.byPool(step));
        SortedSet<Integer> deletions =
                updated.deleted().changedSince(step.probeSchedule().deleted());
        step.setProbeSchedule(updated);
        removeDeletedMembers(step, model, deletions);
        restartChanged(step, model);
        PathResults.awaitingProbe(step).forEach(id -> bringForward(step, id));
        SortedSet<Integer> due = membersDue(step);
        due.addAll(deletions);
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
        step.setProbeSchedule(new ProbeSchedule(
                model, step.probes(), deadlines, backlog, updated.deleted(), updated.deletedByPool()));
    }

    /** Probes a member early. If the probe fails, this node's suspicion makes its peers probe too. */
    public static void hasten(StepContext step, int memberId) {
        step.monitor(memberId)
                .filter(HealthMonitor::sendsProbes)
                .flatMap(monitor -> step.probes().find(memberId).map(probe -> probe.hastened(step.now, monitor)))
                .ifPresent(probe -> step.putProbe(memberId, probe));
    }

    /** Makes a member's next regular probe due, unless one is in flight. */
    private static void bringForward(StepContext step, int id) {
        step.probes()
                .find(id)
                .filter(probe -> probe.queue().pending().isEmpty() && !step.now.reached(probe.next()))
                .ifPresent(probe -> step.putProbe(id, probe.withNext(step.now)));
    }

    /** Checks the members again whose monitor has changed, or that were enabled while they are not up. */
    private static void restartChanged(StepContext step, Model now) {
        Model before = step.probeSchedule().model();
        for (int pool : now.pools().changedSince(before.pools())) {
            Optional<HealthMonitor> old = before.pools().find(pool).map(Pool::monitor);
            if (old.isPresent() && !old.equals(now.pools().find(pool).map(Pool::monitor))) {
                now.presentMembersOf(pool).forEach(member -> restart(step, member));
            }
        }
        for (int id : now.members().changedSince(before.members())) {
            if (before.members().find(id).filter(old -> !old.acceptsTraffic()).isPresent()
                    && step.probes().find(id).filter(probe -> !probe.up()).isPresent()) {
                now.members().find(id).filter(Member::acceptsTraffic).ifPresent(member -> restart(step, member));
            }
        }
    }

    private static void restart(StepContext step, Member member) {
        MemberProbe probe = step.probes().get(member.id());
        HealthMonitor monitor = step.monitor(member.id()).orElse(null);
        if (probe != null && monitor != null) {
            MemberProbe restarted = probe.restarted(step.now);
            step.putProbe(
                    member.id(),
                    restarted.probesEarly(monitor)
                            ? restarted
                            // The previous interval may have been longer.
                            : probe.withNext(probe.next().min(ProbePhases.next(step, member, monitor))));
        }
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

    private static void removeDeletedMembers(StepContext step, Model model, SortedSet<Integer> deletions) {
        SortedSet<Integer> changed = new TreeSet<>(
                model.members().changedSince(step.probeSchedule().model().members()));
        changed.addAll(deletions);
        for (int id : changed) {
            if (step.probeSchedule().probed(model, id).isEmpty()) {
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
        probeIfDue(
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

    /** Starts the member's next probe if one is due. */
    private static void probeIfDue(
            StepContext step, Member member, HealthMonitor monitor, ProbeSample sample, ProbeAdmission admission) {
        MemberProbe probe = currentState(step, member, monitor);
        switch (dueProbe(step, monitor, probe)) {
            case REGULAR -> startRegular(step, member, monitor, probe, sample, admission);
            case FAST -> startFast(step, member, monitor, probe, admission);
            case NONE -> update(step, member, probe);
        }
    }

    /** Returns the member's state after counting the settled results and ending a peer's expired suspicion. */
    private static MemberProbe currentState(StepContext step, Member member, HealthMonitor monitor) {
        MemberProbe known = step.probes().get(member.id());
        MemberProbe probe = known == null
                ? MemberProbe.first(step.now)
                : ProbeResults.countResults(step, member.id(), known, monitor);
        return probe.recheck().granted() > 0 && !step.suspicions().isSuspected(member.id(), step.now)
                ? probe.withRecheck(probe.recheck().withoutGrant())
                : probe;
    }

    private static DueProbe dueProbe(StepContext step, HealthMonitor monitor, MemberProbe probe) {
        boolean suspectedByPeer = probe.up() && probe.recheck().granted() > 0;
        if (!probe.failing() && !suspectedByPeer) {
            return probe.queue().pending().isEmpty() && step.now.reached(probe.next())
                    ? DueProbe.REGULAR
                    : DueProbe.NONE;
        }
        // The probes of a suspected member overlap, so that one that times out does not delay the others.
        if (!step.now.reached(probe.recheck().next()) || probe.queue().pending().size() >= inFlightMax(monitor)) {
            return DueProbe.NONE;
        }
        if (step.now.reached(probe.next())) {
            return DueProbe.REGULAR;
        }
        return probe.recheck().allowance().permits(step.now, monitor.interval(), monitor.fall())
                ? DueProbe.FAST
                : DueProbe.NONE;
    }

    /** Starts a regular probe, unless this node leaves it to the others, has no path to the member or has no room. */
    private static void startRegular(
            StepContext step,
            Member member,
            HealthMonitor monitor,
            MemberProbe before,
            ProbeSample sample,
            ProbeAdmission admission) {
        MemberProbe probe = before.withSlow(sample.isSlow(member, before));
        if (probe.slow() && !sample.isDue(member, probe)) {
            step.putProbe(member.id(), probe.withNext(ProbePhases.next(step, member, monitor)));
            return;
        }
        Optional<ProbeRoute> route = route(step, member);
        if (route.isPresent() && admission.admit(member.id(), monitor)) {
            start(
                    step,
                    member,
                    monitor,
                    route.get(),
                    probe.started(step.now, ProbePhases.next(step, member, monitor), monitor));
        } else {
            update(step, member, probe);
        }
    }

    /** Starts an extra probe, unless the node-wide budget for extra probes is exhausted. */
    private static void startFast(
            StepContext step, Member member, HealthMonitor monitor, MemberProbe probe, ProbeAdmission admission) {
        Optional<ProbeRoute> route = route(step, member);
        if (route.isEmpty() || (step.rechecks().permits(step.now) && !admission.admit(member.id(), monitor))) {
            step.putProbe(member.id(), probe);
        } else if (step.rechecks().permits(step.now)) {
            step.setRechecks(step.rechecks().spend(step.now));
            start(step, member, monitor, route.get(), probe.rechecked(step.now, monitor));
        } else {
            step.setRechecks(step.rechecks().skip());
            step.putProbe(member.id(), probe.withRecheck(probe.recheck().after(step.now, monitor.fastInterval())));
        }
    }

    /** Stores a changed state. A member has none until its first probe starts. */
    private static void update(StepContext step, Member member, MemberProbe probe) {
        MemberProbe known = step.probes().get(member.id());
        if (known != null && !probe.equals(known)) {
            step.putProbe(member.id(), probe);
        }
    }

    private static void start(
            StepContext step, Member member, HealthMonitor monitor, ProbeRoute route, MemberProbe started) {
        step.putProbe(member.id(), started);
        if (monitor.sendsProbes() && !NeighbourResolution.withholdsProbes(step, member)) {
            step.emit(new NodeEffect.Probe(target(step, member, monitor, route, started)));
        } else {
            checkNeighbourInstead(step, member, monitor, started);
        }
    }

    private static ProbeTarget target(
            StepContext step, Member member, HealthMonitor monitor, ProbeRoute route, MemberProbe started) {
        ClusterState cluster = step.log().cluster();
        return new ProbeTarget(
                member.id(),
                started.queue().lastNumber(),
                member.key(),
                monitor,
                route.source(),
                route.vips(),
                ProbeResults.isSilent(step, member.id(), started),
                StandbyPortCheck.applies(cluster, member),
                ClosedPorts.toProbe(cluster.model(), member, started));
    }

    /** A check without a probe takes its result from ARP or ND. A withheld probe is retried soon. */
    private static void checkNeighbourInstead(
            StepContext step, Member member, HealthMonitor monitor, MemberProbe started) {
        long number = started.queue().lastNumber();
        MonotonicTime next =
                monitor.sendsProbes() ? started.next().min(step.now.plus(monitor.fastInterval())) : started.next();
        NeighbourCheck.result(step, member)
                .ifPresentOrElse(
                        result -> ProbeResults.onProbeFinished(step, member.id(), number, result),
                        () -> step.putProbe(
                                member.id(),
                                started.withQueue(started.queue().without(number))
                                        .withNext(next)));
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
