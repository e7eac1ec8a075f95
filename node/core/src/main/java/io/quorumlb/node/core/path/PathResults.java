package io.quorumlb.node.core.path;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdSummary;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.path.state.LinkLoad;
import io.quorumlb.node.core.path.state.LinkQuality;
import io.quorumlb.node.core.path.state.PathHistory;
import io.quorumlb.node.core.path.state.PathSchedule;
import io.quorumlb.node.core.path.state.PathSchedule.Route;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.report.state.PathIds;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.PhasedSchedule;
import io.quorumlb.ovs.packet.PathCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Counts the results of this node's path checks, and schedules the checks that follow from them. */
public final class PathResults {
    /** Three checks in 30 s do not prolong a ban by a rate limit such as {@code ufw limit}. */
    private static final Duration BLOCKED_PERIOD_MAX = Duration.ofSeconds(10);

    /** Keeps the node's report small. */
    private static final int BLOCKED_MAX = 1024;

    private static final int SIZE_CHECKS_MAX = 8;

    private static final IdSummary<PathHistory, Integer> FAILING =
            new IdSummary<>(path -> path.failure().isPresent() ? 1 : 0, Integer::sum);

    private PathResults() {}

    public static void onChecked(StepContext step, List<PathCheck.Result> results) {
        List<Route> inFlight = step.paths().schedule().inFlight();
        List<PathCheck> ended = results.stream().map(PathCheck.Result::check).toList();
        PathScheduler.update(
                step,
                step.paths()
                        .schedule()
                        .withInFlight(inFlight.stream()
                                .filter(route -> !ended.contains(route.check()))
                                .toList()));
        for (PathCheck.Result result : results) {
            for (Route route : inFlight) {
                if (route.check().equals(result.check())) {
                    count(step, route, result);
                }
            }
        }
    }

    /** Returns true if the results only repeat earlier passes. */
    public static boolean changeNothing(NodeState state, List<PathCheck.Result> results) {
        return !PathHistory.NOTEWORTHY.anyIn(state.paths().histories())
                && state.paths().fresh().pending().isEmpty()
                && results.stream().allMatch(result -> result.outcome() == PathCheck.Outcome.ACCEPTED);
    }

    private static void count(StepContext step, Route route, PathCheck.Result result) {
        int id = route.pathId();
        if (!step.paths().schedule().routine().byId().containsKey(id)) {
            return;
        }
        PathHistory before = step.paths().histories().getOrDefault(id, PathHistory.UNCHECKED);
        PathHistory after;
        if (result.outcome() == PathCheck.Outcome.ACCEPTED) {
            after = requestSizeCheck(step, id, before.accepted(route.index(), route.count(), result.mtu(), step.now));
        } else if (isEvidence(step, route, result.outcome(), before)) {
            var failure = new PathReport.Blocked(
                    route.check().source(),
                    route.check().target().port(),
                    result.outcome() == PathCheck.Outcome.REJECTED,
                    route.count() == 1);
            after = before.failed(failure, contrast(step, id, before), load(step, route), step.now);
        } else {
            // The run of failures starts again, unless it is already reported.
            store(step, id, before.withFailure(before.failure().filter(PathHistory.Failure::lasting)));
            if (ClientHandshakes.succeed(step, id)) {
                FreshChecks.complete(step, id);
            }
            return;
        }
        if (result.outcome() != PathCheck.Outcome.TIMED_OUT) {
            after = after.withRoundTrip(Optional.of(result.roundTrip()));
        }
        if (after.blocked().isPresent() && step.paths().report().blocked().isEmpty()) {
            PathScheduler.checkAll(step); // A firewall rule is often the same on all members.
        }
        store(step, id, after);
        scheduleNext(step, id, after);
        if (after.failure().isEmpty() && after.route() == 0) {
            FreshChecks.complete(step, id);
        }
    }

    /** Returns false if something other than the member's firewall can explain a failure. */
    private static boolean isEvidence(StepContext step, Route route, PathCheck.Outcome outcome, PathHistory path) {
        MemberProbe probe = step.probes().get(route.check().memberId());
        if (outcome == PathCheck.Outcome.UNKNOWN) {
            return false;
        }
        if (ClientHandshakes.succeed(step, route.pathId())) {
            return false; // The member admits this address, and may only limit its rate.
        }
        if (probe == null || !probe.up() || probe.failing()) {
            return false; // The health check is about to decide.
        }
        if (outcome == PathCheck.Outcome.TIMED_OUT
                && isHeldBySilentNode(step, route.check().source())) {
            return false; // The member's reply goes to that node, which may be unable to relay it.
        }
        if (outcome == PathCheck.Outcome.TIMED_OUT
                && step.announcement().replies().lost()) {
            return false; // The member's reply has no route.
        }
        if (outcome == PathCheck.Outcome.TIMED_OUT && mayBeTakenOver(step)) {
            return false; // The same, for a holder that this node does not know of.
        }
        return path.failure().isPresent()
                || FAILING.of(step.paths().histories()).orElse(0) < BLOCKED_MAX;
    }

    private static boolean isHeldBySilentNode(StepContext step, IpAddress source) {
        ClusterState cluster = step.log().cluster();
        return cluster.gateways().stream()
                .filter(gateway -> cluster.addressesOf(gateway).contains(source))
                .anyMatch(gateway -> PeerPathProbe.silent(step, cluster.ownerOf(gateway)));
    }

    /** Returns true if another node may have this node's source addresses without its knowledge. */
    private static boolean mayBeTakenOver(StepContext step) {
        if (step.log().isLeaderless()) {
            return true; // A quorum may have moved them.
        }
        // A peer behind a partition holds them provisionally only if it cannot reach this node through a router either.
        boolean partitioned = step.settings().forwarders().stream()
                .anyMatch(node -> !node.equals(step.settings().self()) && PeerPathProbe.silent(step, node));
        return step.network().links().all().stream()
                .filter(link ->
                        link.target().router().isPresent() && link.responder().isPresent())
                .anyMatch(link -> link.lost() || (partitioned && link.isSilent(step.now)));
    }

    private static PathHistory.Contrast contrast(StepContext step, int id, PathHistory path) {
        MonotonicTime since = path.failure().map(PathHistory.Failure::since).orElse(step.now);
        if (step.probes()
                .find(PathIds.memberOf(id))
                .flatMap(MemberProbe::lastResult)
                .filter(at -> at.reached(since))
                .isEmpty()) {
            return PathHistory.Contrast.NONE;
        }
        return PeerReports.hasPassed(PeerReports.paths(step), id)
                ? PathHistory.Contrast.PEER_PASSED
                : PathHistory.Contrast.HEALTHY;
    }

    /** Returns the members whose path checks keep failing while their last health check is older, and proves nothing. */
    public static SortedSet<Integer> awaitingProbe(StepContext step) {
        SortedSet<Integer> members = new TreeSet<>();
        for (int id : PathHistory.NOTEWORTHY.ids(step.paths().histories())) {
            PathHistory path = step.paths().histories().find(id).orElseThrow();
            if (path.failure().filter(run -> run.count() > 1).isPresent()
                    && contrast(step, id, path) == PathHistory.Contrast.NONE) {
                members.add(PathIds.memberOf(id));
            }
        }
        return members;
    }

    private static LinkLoad load(StepContext step, Route route) {
        return step.paths().links().values().stream()
                .filter(link -> link.attachment().equals(route.link()))
                .map(LinkQuality::load)
                .findFirst()
                .orElse(LinkLoad.UNKNOWN);
    }

    /** Gives a member that has passed to the next echo round, unless it has had one lately. */
    static PathHistory requestSizeCheck(StepContext step, int id, PathHistory path) {
        PathSchedule schedule = step.paths().schedule();
        boolean recent = path.sizeCheckedAt()
                .filter(at -> !step.now.reached(at.plus(PathScheduler.ROUTINE_PERIOD.dividedBy(2))))
                .isPresent();
        if (recent
                || PathIds.portIndexOf(id) > 0
                || path.mtu() == 0
                || schedule.sizesDue().size() >= SIZE_CHECKS_MAX) {
            return path;
        }
        List<Integer> due = new ArrayList<>(schedule.sizesDue());
        due.add(id);
        PathScheduler.update(step, schedule.withSizesDue(due));
        return path.withSizeCheckedAt(Optional.of(step.now));
    }

    private static void scheduleNext(StepContext step, int id, PathHistory path) {
        PathSchedule schedule = step.paths().schedule();
        MonotonicTime routine = PhasedSchedule.next(
                step.now.plus(PathScheduler.RETRY),
                step.settings().self().value() + "/" + id,
                PathScheduler.ROUTINE_PERIOD);
        // The next route of a pass is due at once, but only a suspicion makes it urgent.
        boolean continues = path.failure().isEmpty() && path.route() > 0;
        PathScheduler.update(step, schedule.withRoutine(schedule.routine().with(id, continues ? step.now : routine)));
        if (path.failure().filter(PathHistory.Failure::isSettled).isPresent()) {
            Duration failing = step.now.since(path.failure().orElseThrow().since());
            PathScheduler.hurry(
                    step, id, step.now.plus(Collections.min(List.of(failing.dividedBy(2), BLOCKED_PERIOD_MAX))));
        } else if (path.failure().isPresent() || (path.isWatched() && !path.hasPassed())) {
            PathScheduler.suspect(
                    step, id, path.failure().map(PathHistory.Failure::since).orElse(step.now));
        }
    }

    /** Stores a path's state, and logs and publishes a change of its result. */
    static void store(StepContext step, int id, PathHistory after) {
        PathHistory before = step.paths().histories().getOrDefault(id, PathHistory.UNCHECKED);
        if (after.equals(before)) {
            return;
        }
        step.setPaths(step.paths().withHistory(id, after));
        step.markDirtyIf(!before.blocked().equals(after.blocked())
                || before.isConfirmed() != after.isConfirmed()
                || (before.isWatched() && before.hasPassed()) != (after.isWatched() && after.hasPassed()));
        if (before.blocked().isPresent() == after.blocked().isPresent()) {
            return;
        }
        Model model = step.log().cluster().model();
        after.blocked()
                .or(before::blocked)
                .flatMap(blocked -> BlockedMembers.describe(model, id, blocked))
                .ifPresent(reason -> {
                    if (after.blocked().isPresent()) {
                        step.logEvent(Severity.WARNING, "path-blocked", "a path check fails reason=\"%s\"", reason);
                    } else {
                        step.logEvent(Severity.INFO, "path-restored", "a path check passes again was=\"%s\"", reason);
                    }
                });
    }
}
