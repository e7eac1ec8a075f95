package io.quorumlb.storm.check;

import io.quorumlb.proto.v1.Affinity;
import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.GatewayEvent;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Vip;
import io.quorumlb.storm.check.NodeFaults.Impairment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which nodes may have carried a listener's packets, and when those moved from one node to another. */
final class TrafficPaths {
    private final Run run;
    private final Service service;
    private final List<Span> moves;
    private final List<Span> handovers;

    TrafficPaths(Service service, Run run) {
        this.run = run;
        this.service = service;
        Set<String> vips = vips(new Span(-Span.NEVER, Span.NEVER));
        // Requests follow the VIP's owner or the routes. Replies that the nodes translate follow the gateways.
        Stream<Span> committed = Stream.of(
                        run.log.timesOf(event -> vips.contains(event.getVip().getAddress())).stream(),
                        run
                                .log
                                .timesOf(event -> event.hasService() || event.hasMaintenance() || event.hasNode())
                                .stream()
                                .filter(commit -> !isOwned(commit)),
                        run.log.timesOf(ClusterEvent::hasGateway).stream().filter(this::translatesReplies))
                .flatMap(commits -> commits)
                .flatMap(commit -> run.nodes.lag(commit, Bounds.INSTALL, List.of()).stream());
        moves = Span.union(Stream.concat(
                committed,
                run.nodes.all().stream().filter(it -> !isOwned(it.span())).flatMap(this::routeChanges)));
        handovers = Span.union(Stream.concat(
                run
                        .reports
                        .timesOf(
                                service.pools,
                                report -> report.getHandoverRevision() > 0 || report.getOlderConnections())
                        .stream(),
                service.slotChanges().stream()));
    }

    /** The router's ECMP changes when a node withdraws or announces its routes, which is not committed. */
    private Stream<Span> routeChanges(Impairment impairment) {
        Episode episode = impairment.episode();
        Span back = new Span(episode.healing(), impairment.span().to() + Bounds.LEAVING);
        if (NodeFaults.OUT_OF_TRAFFIC.contains(impairment.kind())) {
            return Stream.of(
                    new Span(episode.begin(), episode.active() + Bounds.ROUTE_WITHDRAWAL + Bounds.TOLERANCE), back);
        }
        Span demoted = new Span(
                episode.begin() + Bounds.WATCHDOG_MIN, impairment.span().to());
        return impairment.stale().isEmpty() || demoted.isEmpty()
                ? Stream.empty()
                : run.nodes.inTraffic(impairment, demoted).stream()
                        .map(span -> span.widen(Bounds.TOLERANCE, Bounds.INSTALL + Bounds.TOLERANCE));
    }

    private boolean translatesReplies(Span time) {
        return hasMode(Forwarding.FORWARDING_NAT, time) || hasMode(Forwarding.FORWARDING_SOURCE_NAT, time);
    }

    private Set<String> vips(Span time) {
        return service.during(time).stream()
                .flatMap(settings -> settings.listener().stream())
                .map(Listener::getVip)
                .collect(Collectors.toSet());
    }

    private Stream<Vip> owners(Span time) {
        Set<String> vips = vips(time);
        return run.reports
                .around(time)
                .flatMap(sample -> sample.status().getVipsList().stream())
                .filter(vip -> vips.contains(vip.getAddress()));
    }

    /** Returns true if one node owned the VIP, and false if BGP spread it over all. */
    boolean isOwned(Span time) {
        return owners(time).findAny().isPresent();
    }

    /** Returns true if the clients' requests may have reached a node. */
    boolean getsRequests(String node, Span time) {
        return !isOwned(time) || owners(time).anyMatch(vip -> vip.getOwner().equals(node));
    }

    /** Returns true if new connections may have depended on a node: for their requests, or for their replies. */
    boolean carriesNew(String node, Span time) {
        if (getsRequests(node, time) || hasMode(Forwarding.FORWARDING_NAT, time)) {
            return true;
        }
        // Source NAT replies go to the node that holds the owner's source address.
        Map<String, String> holders = new HashMap<>();
        boolean holds = false;
        for (Commit commit : run.log.commits().values()) {
            for (ClusterEvent event : commit.events()) {
                GatewayEvent gateway = event.getGateway();
                if (event.hasGateway() && commit.time().to() < time.from()) {
                    holders.put(
                            gateway.getSegmentId() + "/" + gateway.getHome(),
                            gateway.getOwner().equals(gateway.getHome()) ? "" : gateway.getOwner());
                } else if (commit.time().overlaps(time)) {
                    holds |= gateway.getOwner().equals(node)
                            && !gateway.getHome().equals(node);
                }
            }
        }
        return (holds || holders.containsValue(node)) && hasMode(Forwarding.FORWARDING_SOURCE_NAT, time);
    }

    /** Returns true if established connections may have depended on a node. Source NAT replies can go to any. */
    boolean carriesEstablished(String node, Span time) {
        return hasMode(Forwarding.FORWARDING_SOURCE_NAT, time) || carriesNew(node, time);
    }

    /**
     * Returns the times at which new connections may pass a switch that does not reflect an event yet. A node that
     * misses the event loses its lease, and forwards nothing to a single-primary pool.
     */
    List<Span> lag(Span event, long time, List<Span> stalls) {
        return run.nodes.lag(
                event,
                time,
                stalls,
                (node, stale) ->
                        carriesNew(node, stale) && !service.poolsDuring(stale).allMatch(Pool::getSinglePrimary));
    }

    boolean hasMode(Forwarding mode, Span time) {
        return service.during(time).stream().anyMatch(settings -> settings.hasMode(mode));
    }

    /** Returns true if the listener's packets may have moved to another node during a time. */
    boolean moved(Span time) {
        return time.overlapsAny(moves);
    }

    /** Returns true if the nodes tracked the listener's connections at some point in a time. */
    boolean isTracked(Span time) {
        return time.overlapsAny(handovers)
                || hasMode(Forwarding.FORWARDING_SOURCE_NAT, time)
                || service.during(time).stream()
                        .flatMap(settings -> settings.listener().stream())
                        .anyMatch(listener -> listener.getAffinity() == Affinity.AFFINITY_REMEMBERED);
    }
}
