package io.quorumlb.node.core.path;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.node.core.memo.Deadlines;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.state.MemberMacs;
import io.quorumlb.node.core.path.state.PathHistory;
import io.quorumlb.node.core.path.state.PathSchedule;
import io.quorumlb.node.core.path.state.PathSchedule.Route;
import io.quorumlb.node.core.path.state.PathState;
import io.quorumlb.node.core.report.state.PathIds;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.PathCheck;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Starts this node's path checks, with each heartbeat. A member's port gets one per minute, and more while a node's check
 * fails. {@link ClientHandshakes} postpones or hastens them.
 */
public final class PathScheduler {
    static final Duration ROUTINE_PERIOD = Duration.ofMinutes(1);

    /** The wait of a member that cannot be checked now. */
    static final Duration RETRY = Duration.ofSeconds(5);

    /** 20 checks per second. */
    private static final int CHECKS_MAX = 10;

    /** Keeps an idle node cheap. A large cluster takes longer than a minute for a round. */
    private static final int ROUTINE_CHECKS_MAX = 4;

    /** The checks of a suspicion precede those that unanswered clients cause, so that the first verdict comes soon. */
    private static final Duration SUSPICION_LEAD = Duration.ofMinutes(2);

    private PathScheduler() {}

    public static void tick(StepContext step) {
        if (!step.now.reached(step.gossip().nextHeartbeat())) {
            return;
        }
        followConfiguration(step);
        followPeers(step);
        PathSchedule schedule = step.paths().schedule();
        // A switch that is filling its table could give a check the port of a connection that is not restored yet.
        boolean ready =
                step.log().caughtUp() && step.datapath().table().report().status() != TableStatus.FILLING;
        if (ready && (schedule.urgent().isDue(step.now) || schedule.routine().isDue(step.now))) {
            step.datapath().comparison().lastMatched().ifPresent(verified -> start(step, verified));
        }
    }

    private static void followConfiguration(StepContext step) {
        Model model = step.log().cluster().model();
        Model before = step.paths().schedule().model();
        if (DecisionInputs.of(model).isSameAs(DecisionInputs.of(before))) {
            return;
        }
        Deadlines routine = step.paths().schedule().routine();
        for (int member : changedMembers(before, model)) {
            List<Integer> old = ports(before, member);
            List<Integer> ports = ports(model, member);
            for (int index = 0; index < Math.max(old.size(), ports.size()); index++) {
                int id = PathIds.of(member, index);
                if (index >= ports.size()) {
                    routine = routine.without(id);
                    forget(step, id);
                } else if (index >= old.size() || !old.get(index).equals(ports.get(index))) {
                    routine = routine.with(id, step.now);
                    forget(step, id);
                }
            }
        }
        update(
                step,
                step.paths().schedule().with().model(model).routine(routine).build());
    }

    /** Returns the IDs of the members whose own settings, pool or listeners have changed. */
    private static SortedSet<Integer> changedMembers(Model before, Model model) {
        SortedSet<Integer> pools = new TreeSet<>(model.pools().changedSince(before.pools()));
        for (int id : model.listeners().changedSince(before.listeners())) {
            for (Model version : List.of(before, model)) {
                version.listeners().find(id).ifPresent(listener -> {
                    pools.add(listener.poolId());
                    version.fallbackOf(listener).ifPresent(pool -> pools.add(pool.id()));
                });
            }
        }
        SortedSet<Integer> members = new TreeSet<>(model.members().changedSince(before.members()));
        pools.forEach(pool -> model.membersOf(pool).forEach(member -> members.add(member.id())));
        return members;
    }

    private static List<Integer> ports(Model model, int memberId) {
        return model.members()
                .find(memberId)
                .map(member -> PathRoutes.ports(model, member))
                .orElse(List.of());
    }

    /** Repeats the checks that fail on a peer, and those that fail here after a peer has passed. */
    private static void followPeers(StepContext step) {
        if (!BlockedMembers.isAnySuspected(step.paths(), step.gossip())) {
            return;
        }
        List<PathReport> peers = PeerReports.paths(step);
        SortedMap<Integer, Integer> watchers = new TreeMap<>();
        peers.forEach(peer -> peer.blocked().keySet().forEach(id -> watchers.merge(id, 1, Integer::sum)));
        PathHistory.NOTEWORTHY.ids(step.paths().histories()).forEach(id -> watchers.putIfAbsent(id, 0));
        watchers.forEach((id, count) -> {
            if (!step.paths().schedule().routine().byId().containsKey(id)) {
                return;
            }
            PathHistory before = step.paths().histories().getOrDefault(id, PathHistory.UNCHECKED);
            if (!PathRoutes.isChecked(step.state(), id)) {
                PathResults.store(step, id, PathHistory.UNCHECKED);
                return;
            }
            PathHistory path = before.withWatchers(count);
            if (count > before.watchers()) {
                path = path.withPasses(0);
                suspect(step, id, step.now);
            } else if (count < before.watchers()) {
                path = path.withPeerRecoveredAt(Optional.of(step.now));
            }
            if (path.blocked().isPresent() && PeerReports.hasPassed(peers, id) && !path.isConfirmed()) {
                suspect(step, id, path.failure().orElseThrow().since());
            }
            PathResults.store(step, id, count > 0 && count == peers.size() ? path.unconfirmed() : path);
        });
    }

    private static void start(StepContext step, SwitchIntent verified) {
        SortedSet<Integer> due = new TreeSet<>();
        PathSchedule schedule = step.paths().schedule();
        // A path has one check at a time, and a distant member delays no other.
        List<Route> inFlight = schedule.inFlight().stream()
                .filter(route -> !step.now.reached(route.overdueAt()))
                .collect(Collectors.toCollection(ArrayList::new));
        Set<Integer> busy = inFlight.stream().map(Route::pathId).collect(Collectors.toSet());
        Deadlines urgent = schedule.urgent();
        for (Deadlines rest = urgent;
                due.size() < CHECKS_MAX && rest.isDue(step.now);
                rest = rest.without(rest.first())) {
            if (!busy.contains(rest.first())) {
                urgent = urgent.without(rest.first());
                due.add(rest.first());
            }
        }
        // The result sets the next time. This one applies if there is no result.
        Deadlines routine = schedule.routine();
        MonotonicTime retry = step.now.plus(RETRY);
        for (int id : due) {
            routine = routine.with(id, retry);
        }
        int limit = Math.min(CHECKS_MAX, due.size() + ROUTINE_CHECKS_MAX);
        while (due.size() < limit && routine.isDue(step.now)) {
            int id = routine.first();
            routine = routine.with(id, retry);
            if (!busy.contains(id)) {
                due.add(id);
            }
        }
        List<Route> routes = routes(step, verified, due);
        inFlight.addAll(routes);
        update(
                step,
                schedule.with()
                        .urgent(urgent)
                        .routine(routine)
                        .inFlight(inFlight)
                        .build());
        routes.stream()
                .map(Route::check)
                .collect(Collectors.groupingBy(PathCheck::timeout, TreeMap::new, Collectors.toList()))
                .values()
                .forEach(checks -> step.emit(new NodeEffect.CheckPaths(verified.zones(), checks)));
    }

    private static List<Route> routes(StepContext step, SwitchIntent verified, SortedSet<Integer> ids) {
        NodeState state = step.state();
        MemberMacs macs = NeighbourResolution.memberMacs(step);
        List<Route> routes = new ArrayList<>();
        for (int id : ids) {
            if (PathRoutes.isChecked(state, id)) {
                PathRoutes.route(state, verified, macs, id, step.now)
                        .ifPresentOrElse(routes::add, () -> FreshChecks.complete(step, id));
            }
        }
        return routes;
    }

    /** Makes the routine checks of all paths due, except those on which clients connect. */
    static void checkAll(StepContext step) {
        Deadlines routine = step.paths().schedule().routine();
        for (int id : step.paths().schedule().routine().byId().keySet()) {
            if (!ClientHandshakes.succeed(step, id)) {
                routine = routine.noLaterThan(id, step.now);
            }
        }
        update(step, step.paths().schedule().withRoutine(routine));
    }

    /** Schedules the next check of a suspicion. The oldest suspicion goes first. */
    static void suspect(StepContext step, int id, MonotonicTime since) {
        hurry(step, id, since.plus(SUSPICION_LEAD.negated()));
    }

    /** Schedules a check before all routine ones. */
    static void hurry(StepContext step, int id, MonotonicTime at) {
        PathSchedule schedule = step.paths().schedule();
        update(step, schedule.withUrgent(schedule.urgent().noLaterThan(id, at)));
    }

    private static void forget(StepContext step, int id) {
        PathState paths = step.paths();
        paths.histories().find(id).ifPresent(path -> {
            step.markDirtyIf(path.blocked().isPresent() || path.isWatched());
            step.setPaths(paths.withHistories(paths.histories().without(id)));
        });
        update(
                step,
                step.paths().schedule().withUrgent(paths.schedule().urgent().without(id)));
    }

    static void update(StepContext step, PathSchedule schedule) {
        step.setPaths(step.paths().withSchedule(schedule));
    }
}
