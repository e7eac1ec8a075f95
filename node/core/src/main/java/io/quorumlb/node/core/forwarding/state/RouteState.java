package io.quorumlb.node.core.forwarding.state;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.report.state.RouteReport;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The desired and observed state of this node's routes.
 *
 * @param desired the desired state
 * @param vips the VIPs to announce
 * @param segment the further routes of a routed segment, which may stay while the VIPs are withdrawn
 * @param racks the path to a majority of the voters in that segment
 * @param replies the path from its members to the source addresses
 * @param owned the VIPs without a route that the node can forward: owned ones, whoever owns them, and foreign ones
 * @param reason the reason for withdrawing; empty while announcing
 * @param accepted true if the announcer last reported that BIRD has the routes
 * @param exports BIRD's exports at the last poll; empty without BIRD
 * @param report the exports compared with the committed configuration
 * @param problem the announcer's last error; empty if there is none
 * @param nextRenewal the time of the next request to the announcer
 * @param extendAt the time at which the lease is extended without a verification; empty once that has happened
 * @param decisionInputs the inputs of the last decision
 */
@RecordBuilder
public record RouteState(
        Desired desired,
        SortedSet<IpAddress> vips,
        SegmentRoutes segment,
        Reachability racks,
        Reachability replies,
        SortedSet<IpAddress> owned,
        String reason,
        boolean accepted,
        Optional<RouteExports> exports,
        RouteReport report,
        String problem,
        MonotonicTime nextRenewal,
        Optional<MonotonicTime> extendAt,
        DecisionInputs decisionInputs)
        implements RouteStateBuilder.With {
    public RouteState {
        vips = Collections.unmodifiableSortedSet(new TreeSet<>(vips));
        owned = Collections.unmodifiableSortedSet(new TreeSet<>(owned));
    }

    /** The desired state of the routes. */
    public enum Desired {
        /** Not decided yet after a start. The routes of the previous controller process stay. */
        UNDECIDED,
        ANNOUNCE,
        WITHDRAW
    }

    public static RouteState initial(MonotonicTime now) {
        return new RouteState(
                Desired.UNDECIDED,
                new TreeSet<>(),
                SegmentRoutes.NONE,
                Reachability.INTACT,
                Reachability.INTACT,
                new TreeSet<>(),
                "starting: flows are not verified yet",
                false,
                Optional.empty(),
                RouteReport.NONE,
                "",
                now,
                Optional.empty(),
                DecisionInputs.NOTHING);
    }

    /** Returns all addresses to announce. */
    public SortedSet<IpAddress> addresses() {
        SortedSet<IpAddress> all = new TreeSet<>(vips);
        all.addAll(segment.sources());
        return all;
    }

    /** Returns the addresses to announce as backup routes. */
    public SortedSet<IpAddress> backups() {
        SortedSet<IpAddress> all = new TreeSet<>(segment.backups());
        if (segment.demoted()) {
            all.addAll(vips);
        }
        return all;
    }

    /** Returns true if the node takes traffic: it exports a route, or can forward an owned VIP. */
    public boolean announced() {
        return exportsRoutes() || !owned.isEmpty();
    }

    /** Returns true if at least one VIP is exported over an Established session. */
    public boolean exportsRoutes() {
        // A failed call leaves the earlier routes in place. A successful withdrawal is newer than the polled exports.
        return exports.map(seen -> seen.announced() && (accepted || !problem.isEmpty()))
                .orElse(accepted && (segment.sources().isEmpty() || !vips.isEmpty()));
    }

    /** Returns the reason why the node announces nothing or is withdrawing; meaningless in any other state. */
    public String notAnnouncedReason() {
        if (!reason.isEmpty()) {
            return reason;
        }
        if (!problem.isEmpty()) {
            return problem;
        }
        return report.exportProblems().isEmpty()
                ? "BIRD has no routes yet"
                : String.join("; ", report.exportProblems());
    }

    public RouteState withDesiredRoutes(
            Desired other, SortedSet<IpAddress> desiredVips, String why, MonotonicTime renewAt) {
        return with().desired(other)
                .vips(desiredVips)
                .reason(why)
                .nextRenewal(renewAt)
                .build();
    }

    /** Returns the state that a witness reports. */
    public RouteState ofWitness() {
        return with().reason("a witness forwards nothing")
                .report(new RouteReport(List.of(), List.of(), false, true))
                .build();
    }

    public RouteState renewed(MonotonicTime next) {
        return withNextRenewal(next);
    }

    public RouteState withAnnouncerResult(boolean hasRoutes, String error) {
        return with().accepted(hasRoutes).problem(error).build();
    }

    /**
     * Returns the VIPs that a node in service should announce or, if they are owned, be able to forward: those with a listener that has a table and does not
     * withdraw.
     */
    public static SortedSet<IpAddress> requiredVips(ClusterState cluster) {
        SortedSet<IpAddress> vips = new TreeSet<>();
        cluster.model().listeners().values().stream()
                .filter(listener -> cluster.generation(listener.poolId()).isPresent() && !withdraws(cluster, listener))
                .forEach(listener -> vips.add(listener.vip()));
        vips.removeAll(cluster.model().disabledVips());
        return vips;
    }

    private static boolean withdraws(ClusterState cluster, Listener listener) {
        return listener.whenEmpty() instanceof EmptyPolicy.Withdraw && cluster.empty(listener.poolId());
    }

    /**
     * Returns true if every listener is withdrawn because its pool is empty or its load balancer is disabled. A node
     * that announces nothing is then healthy.
     */
    public static boolean allWithdrawn(ClusterState cluster) {
        var listeners = cluster.model().listeners().values();
        SortedSet<IpAddress> disabled = cluster.model().disabledVips();
        return !listeners.isEmpty()
                && listeners.stream()
                        .allMatch(listener -> disabled.contains(listener.vip()) || withdraws(cluster, listener));
    }
}
