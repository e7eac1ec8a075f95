package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.forwarding.state.RouteExports;
import io.quorumlb.node.core.forwarding.state.RouteState;
import io.quorumlb.node.core.report.state.BgpSession;
import io.quorumlb.node.core.report.state.RouteGap;
import io.quorumlb.node.core.report.state.RouteReport;
import io.quorumlb.node.core.state.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Compares the VIPs that the committed configuration needs announced with those that BIRD exports, and the owned VIPs with those that the node can forward. */
final class RouteGaps {
    private static final int NAMED_MAX = 3;

    private RouteGaps() {}

    static RouteReport report(
            NodeSettings settings,
            ClusterState cluster,
            RouteExports exports,
            SortedSet<IpAddress> owned,
            boolean demoted) {
        SortedSet<IpAddress> required = RouteState.requiredVips(cluster);
        List<RouteGap> gaps = new ArrayList<>();
        for (IpFamily family : IpFamily.values()) {
            SortedSet<IpAddress> all = filter(required, vip -> vip.family() == family);
            SortedSet<IpAddress> missing =
                    filter(all, vip -> !exports.exported().contains(vip) && !owned.contains(vip));
            SortedSet<IpAddress> unexported = filter(missing, exports.offered()::contains);
            SortedSet<IpAddress> withheld = filter(missing, vip -> !unexported.contains(vip));
            if (!unexported.isEmpty()) {
                gaps.add(gap(
                        all,
                        unexported,
                        true,
                        vips -> "no Established BGP session exports %s (%s)".formatted(vips, cause(exports))));
            }
            // A node that announces nothing at all reports one reason for that.
            if (!withheld.isEmpty() && (exports.announced() || !owned.isEmpty())) {
                String reason = withheld.stream().noneMatch(cluster.model()::needsRoute)
                        ? "the node is not ready to forward "
                        : settings.bgp()
                                ? "the node is not ready to announce "
                                : "the node runs without BGP and cannot announce ";
                gaps.add(gap(all, withheld, false, vips -> reason + vips));
            }
        }
        return new RouteReport(
                exports.sessions(), gaps, exports.lastResort() || (demoted && exports.announced()), !settings.bgp());
    }

    private static RouteGap gap(
            SortedSet<IpAddress> all, SortedSet<IpAddress> missing, boolean offered, UnaryOperator<String> reason) {
        IpFamily family = missing.first().family();
        if (missing.size() == all.size()) {
            String vips = family == IpFamily.IPV4 ? "the IPv4 VIPs" : "the IPv6 VIPs";
            return new RouteGap(family, new TreeSet<>(), offered, reason.apply(vips));
        }
        String named =
                missing.stream().limit(NAMED_MAX).map(IpAddress::toString).collect(Collectors.joining(", "));
        String more = missing.size() > NAMED_MAX ? " and %d more".formatted(missing.size() - NAMED_MAX) : "";
        return new RouteGap(family, missing, offered, reason.apply("VIP " + named + more));
    }

    /** Omits the sessions' states: they alternate while BIRD retries, and the reason is a metric label. */
    private static String cause(RouteExports exports) {
        if (exports.sessions().isEmpty()) {
            return "BIRD has no BGP session";
        }
        List<String> down = exports.sessions().stream()
                .filter(session -> !session.established())
                .map(BgpSession::name)
                .toList();
        return down.isEmpty() ? "check BIRD's channels and export filters" : "down: " + String.join(", ", down);
    }

    private static SortedSet<IpAddress> filter(SortedSet<IpAddress> vips, Predicate<IpAddress> test) {
        return vips.stream().filter(test).collect(Collectors.toCollection(TreeSet::new));
    }
}
