package io.quorumlb.ovs.pipeline.egress;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.ClientRoute;
import io.quorumlb.ovs.pipeline.intent.Links;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.ReturnEgressPriority;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Sends replies along the host's routes, for clients behind another router than the next hop. A route's priority is its
 * depth among the routes that contain it, which gives the longest prefix match within few priorities.
 */
public final class ClientRouteFlows {
    /**
     * A neighbour on a link.
     *
     * @param port the link
     * @param mac the neighbour's MAC address
     */
    public record Hop(Port port, MacAddress mac) {}

    private ClientRouteFlows() {}

    /** Adds the routes to table 25. Those of a segment apply to the replies of its VIPs only, whose requests arrive there. */
    static void addNat(SwitchIntent intent, FlowList flows) {
        forEach(
                intent,
                intent.uplink(),
                ReturnEgressPriority.UPLINK_ROUTE,
                (route, priority) -> addNat(intent, intent.uplink(), route, priority, clients(route), flows));
        for (SegmentPort segment : intent.segments().values()) {
            if (segment.port().number() != intent.uplink().number()) {
                forEach(
                        intent,
                        segment.port(),
                        ReturnEgressPriority.SEGMENT_ROUTE,
                        (route, priority) -> Optional.ofNullable(segment.prefixes()
                                        .get(route.prefix().address().family()))
                                .ifPresent(vips -> addNat(
                                        intent,
                                        segment.port(),
                                        route,
                                        priority,
                                        Headers.fromNetwork(clients(route), vips),
                                        flows)));
            }
        }
    }

    private static void addNat(
            SwitchIntent intent, Port port, ClientRoute route, Priority priority, Match replies, FlowList flows) {
        hop(intent, port, route)
                .ifPresent(hop -> flows.add(
                        priority,
                        replies,
                        Cookie.of(Cookie.Kind.EGRESS, 0, 0),
                        EgressFlows.route(hop.port(), hop.mac(), true)));
    }

    private static Optional<Hop> hop(SwitchIntent intent, Port port, ClientRoute route) {
        return route.router()
                .map(mac -> new Hop(port, mac))
                .or(() -> nextHop(intent, route.prefix().address().family()));
    }

    private static Optional<Hop> nextHop(SwitchIntent intent, IpFamily family) {
        return intent.nextHop(family).map(mac -> new Hop(intent.uplink(), mac));
    }

    /** Returns the router to which table 25 sends a VIP's reply; empty if it drops it. */
    public static Optional<Hop> natHop(SwitchIntent intent, IpAddress vip, IpAddress client) {
        return Stream.of(intent.portOf(vip), intent.uplink())
                .flatMap(port -> intent.links().routes().reversed().stream()
                        .filter(route ->
                                route.port() == port.number() && route.prefix().contains(client))
                        .flatMap(route -> hop(intent, port, route).stream()))
                .findFirst()
                .or(() -> nextHop(intent, client.family()));
    }

    /** Returns the match for the packets to a route's network. */
    public static Match clients(ClientRoute route) {
        return Headers.toNetwork(Headers.ip(route.prefix().address().family()), route.prefix());
    }

    /** Passes each route of a port with its priority within a range of {@link Links#ROUTE_DEPTHS}. */
    public static void forEach(
            SwitchIntent intent, Port port, Priority range, BiConsumer<ClientRoute, Priority> action) {
        intent.links().forEachRoute(port.number(), (route, depth) -> action.accept(route, range.plus(depth)));
    }
}
