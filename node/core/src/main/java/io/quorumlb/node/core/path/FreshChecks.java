package io.quorumlb.node.core.path;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.network.LinkTargets;
import io.quorumlb.node.core.path.state.FreshCheckState;
import io.quorumlb.node.core.path.state.FreshCheckState.Request;
import io.quorumlb.node.core.path.state.PathHistory;
import io.quorumlb.node.core.report.state.PathIds;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Runs the path checks that precede a planned move, because a standby's last routine check may be a minute old. Any node
 * gossips a request. Each forwarder then checks the paths once, or until they count as blocked, and gossips that it has
 * completed the request. {@link FreshResults} evaluates the reports.
 */
public final class FreshChecks {
    /** Longer than any caller waits. */
    private static final Duration LIFETIME = Duration.ofSeconds(12);

    /** Two seconds of checks. A path needs one for each of the node's source addresses. */
    private static final int CHECKS_MAX = 40;

    /** Keeps the node's report small. */
    private static final int REQUESTS_MAX = 64;

    private FreshChecks() {}

    /** Returns the ID for a request that a node makes at this time. */
    public static long id(NodeId self, MonotonicTime now) {
        return now.nanos() ^ ((long) self.value().hashCode() << Integer.SIZE);
    }

    /** Returns the IDs of the pools that serve these VIPs. */
    public static SortedSet<Integer> poolsOf(ClusterState cluster, Collection<IpAddress> vips) {
        SortedSet<Integer> pools = new TreeSet<>();
        vips.forEach(
                vip -> cluster.model().listenersOn(vip).forEach(listener -> pools.add(cluster.servingPool(listener))));
        return pools;
    }

    /** Returns true if a serving member of these pools has path checks. No pool means all. */
    public static boolean apply(ClusterState cluster, SortedSet<Integer> pools) {
        return serving(cluster, pools)
                .anyMatch(member -> !PathRoutes.ports(cluster.model(), member).isEmpty());
    }

    private static Stream<Member> serving(ClusterState cluster, SortedSet<Integer> pools) {
        Collection<Integer> ids = pools.isEmpty() ? cluster.model().pools().keySet() : pools;
        return ids.stream()
                .flatMap(pool -> cluster.generation(pool).stream())
                .flatMap(table -> table.eligible().stream())
                .flatMap(member -> cluster.model().members().find(member.id()).stream());
    }

    /** Asks all forwarders to check these pools, or all if there are none. */
    public static void request(StepContext step, long id, SortedSet<Integer> pools) {
        add(step, id, new Request(pools, step.now.plus(LIFETIME), false));
    }

    /** Does the same for the failbacks that are ready otherwise. */
    public static void requestForFailback(StepContext step, SortedSet<Integer> pools) {
        add(step, id(step.settings().self(), step.now), new Request(pools, step.now.plus(LIFETIME), true));
    }

    /** Withdraws the requests for failbacks, so that their results permit no later move. */
    public static void endFailbackRequests(StepContext step) {
        SortedMap<Long, Request> requests = new TreeMap<>(step.paths().fresh().requests());
        requests.values().removeIf(Request::failback);
        update(step, new FreshCheckState(requests, step.paths().fresh().pending()));
    }

    private static void add(StepContext step, long id, Request request) {
        SortedMap<Long, Request> requests = new TreeMap<>(step.paths().fresh().requests());
        if (requests.size() == REQUESTS_MAX) {
            requests.pollFirstEntry();
        }
        requests.put(id, request);
        update(step, new FreshCheckState(requests, step.paths().fresh().pending()));
    }

    /** Follows the requests of all nodes, and makes their outstanding checks due. */
    public static void tick(StepContext step) {
        FreshCheckState before = step.paths().fresh();
        if (before.equals(FreshCheckState.NONE)
                && !PeerReports.anyMatch(
                        step.gossip(), report -> !report.fresh().requested().isEmpty())) {
            return;
        }
        SortedMap<Long, Request> requests = new TreeMap<>(before.requests());
        requests.values().removeIf(request -> step.now.reached(request.expiry()));
        SortedMap<Long, SortedSet<Integer>> requested = new TreeMap<>();
        requests.forEach((id, request) -> requested.put(id, request.pools()));
        step.gossip().peers().values().stream()
                .filter(peer -> LinkTargets.isRecent(step, peer))
                .flatMap(peer -> peer.report().stream())
                .forEach(report ->
                        requested.putAll(report.gateways().paths().fresh().requested()));

        NodeState state = step.state();
        SortedMap<Long, SortedSet<Integer>> pending = new TreeMap<>();
        requested.forEach((id, pools) -> {
            SortedSet<Integer> known = before.pending().get(id);
            SortedSet<Integer> paths = new TreeSet<>(known == null ? choosePaths(state, pools) : known);
            paths.removeIf(path -> !isOpen(state, path));
            pending.put(id, paths);
        });
        update(step, new FreshCheckState(requests, pending));

        SortedSet<Integer> due = new TreeSet<>();
        pending.values().forEach(due::addAll);
        step.paths().schedule().inFlight().forEach(route -> due.remove(route.pathId()));
        due.forEach(path -> PathScheduler.suspect(step, path, step.now));
    }

    /** A ban usually covers a whole server, so each server gets one check before any gets a second. */
    private static List<Integer> choosePaths(NodeState state, SortedSet<Integer> pools) {
        record Candidate(int path, int turn) {}

        SortedMap<IpAddress, Integer> turns = new TreeMap<>();
        List<Candidate> candidates = new ArrayList<>();
        serving(state.cluster(), pools).forEach(member -> {
            for (int path : PathIds.ofMember(member.id())) {
                if (isOpen(state, path)) {
                    candidates.add(new Candidate(path, turns.merge(member.key().address(), 1, Integer::sum)));
                }
            }
        });
        return candidates.stream()
                .sorted(Comparator.comparingInt(Candidate::turn))
                .limit(CHECKS_MAX / sourcesPerPath(state))
                .map(Candidate::path)
                .toList();
    }

    private static int sourcesPerPath(NodeState state) {
        return state.cluster().model().segments().values().stream()
                .flatMap(segment -> segment.networks().stream())
                .mapToInt(network -> network.sourcesOf(state.settings().self()).size())
                .reduce(1, Math::max);
    }

    /** Returns true if a path gets checks, and is not reported as blocked already. */
    private static boolean isOpen(NodeState state, int path) {
        return state.paths().schedule().routine().byId().containsKey(path)
                && state.paths()
                        .histories()
                        .find(path)
                        .flatMap(PathHistory::blocked)
                        .isEmpty()
                && PathRoutes.isChecked(state, path);
    }

    /** Records that a path has passed, or has no route to check. */
    static void complete(StepContext step, int path) {
        FreshCheckState before = step.paths().fresh();
        if (before.pending().isEmpty()) {
            return;
        }
        SortedMap<Long, SortedSet<Integer>> pending = new TreeMap<>();
        before.pending().forEach((id, paths) -> {
            SortedSet<Integer> rest = new TreeSet<>(paths);
            rest.remove(path);
            pending.put(id, rest);
        });
        update(step, new FreshCheckState(before.requests(), pending));
    }

    private static void update(StepContext step, FreshCheckState next) {
        if (!next.equals(step.paths().fresh())) {
            step.setPaths(step.paths().withFresh(next));
            step.markDirty();
        }
    }
}
