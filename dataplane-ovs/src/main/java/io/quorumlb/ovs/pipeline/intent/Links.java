package io.quorumlb.ovs.pipeline.intent;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjIntConsumer;

/**
 * The parts of an intent that follow from the node's links, whatever they serve.
 *
 * @param idle the dedicated ports whose segment does not exist yet. They carry only the node's local traffic, so that
 *     it can probe the addresses of a new segment
 * @param routes the routes that replies take instead of the next hop, sorted by port and prefix. A route inside
 *     {@link #ROUTE_DEPTHS} others is left out
 * @param clientRatePorts present while the switch has them
 * @param leasePort the OpenFlow port of the lease gate; present while the switch has it
 * @param nodePorts the ports of the nodes' controllers
 */
public record Links(
        List<Port> idle,
        List<ClientRoute> routes,
        Optional<ClientRatePorts> clientRatePorts,
        Optional<Integer> leasePort,
        NodePorts nodePorts) {
    /** No idle port and no route. */
    public static final Links NONE = new Links(List.of(), List.of());

    /** The levels of nested routes that the flows can tell apart. Only IPv6 prefixes can be nested more deeply. */
    public static final int ROUTE_DEPTHS = 40;

    public Links {
        idle = List.copyOf(idle);
        List<ClientRoute> followed = new ArrayList<>();
        forEachWithDepth(
                routes.stream()
                        .sorted(Comparator.comparingInt(ClientRoute::port).thenComparing(ClientRoute::prefix))
                        .toList(),
                (route, depth) -> {
                    if (depth < ROUTE_DEPTHS) {
                        followed.add(route);
                    }
                });
        routes = List.copyOf(followed);
    }

    /** Creates the links of a switch without the ports that lead to nftables. */
    public Links(List<Port> idle, List<ClientRoute> routes) {
        this(idle, routes, Optional.empty(), Optional.empty(), NodePorts.NONE);
    }

    /** Passes each route of a port with the number of that port's routes that contain it. */
    public void forEachRoute(int port, ObjIntConsumer<ClientRoute> action) {
        forEachWithDepth(routes.stream().filter(route -> route.port() == port).toList(), action);
    }

    /** The order of the routes puts a prefix before those inside it. */
    private static void forEachWithDepth(List<ClientRoute> sorted, ObjIntConsumer<ClientRoute> action) {
        Deque<ClientRoute> enclosing = new ArrayDeque<>();
        for (ClientRoute route : sorted) {
            while (!enclosing.isEmpty() && !contains(enclosing.getLast(), route)) {
                enclosing.removeLast();
            }
            action.accept(route, enclosing.size());
            enclosing.addLast(route);
        }
    }

    private static boolean contains(ClientRoute outer, ClientRoute inner) {
        return outer.port() == inner.port()
                && outer.prefix().contains(inner.prefix().address());
    }
}
