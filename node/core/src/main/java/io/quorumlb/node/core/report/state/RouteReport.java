package io.quorumlb.node.core.report.state;

import io.quorumlb.net.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * A node's BGP sessions and the VIPs that they do not export.
 *
 * @param sessions in the order of BIRD's configuration
 * @param gaps VIPs that the node should announce and does not
 * @param lastResort true while the VIPs are exported with a prepended AS path, by the watchdog or as backup routes
 * @param withoutBgp true if the node runs without BIRD
 */
public record RouteReport(List<BgpSession> sessions, List<RouteGap> gaps, boolean lastResort, boolean withoutBgp) {
    /** Nothing is known to be missing. Nodes of releases that did not observe their sessions report this. */
    public static final RouteReport NONE = new RouteReport(List.of(), List.of(), false);

    public RouteReport {
        sessions = List.copyOf(sessions);
        gaps = List.copyOf(gaps);
    }

    /** Creates the report of a node that runs BIRD. */
    public RouteReport(List<BgpSession> sessions, List<RouteGap> gaps, boolean lastResort) {
        this(sessions, gaps, lastResort, false);
    }

    /** Returns the gap that contains the VIP; empty if there is none. */
    public Optional<RouteGap> gap(IpAddress vip) {
        return gaps.stream().filter(gap -> gap.contains(vip)).findFirst();
    }

    /** Returns a message for each address family with routes that BIRD has and does not export. */
    public List<String> exportProblems() {
        return gaps.stream().filter(RouteGap::offered).map(RouteGap::reason).toList();
    }
}
