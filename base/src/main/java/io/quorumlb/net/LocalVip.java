package io.quorumlb.net;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A VIP that a node's host has as a local address. The kernel would deliver every connection of the host's programs to the
 * host itself. These rules and routes make the host an ordinary client of each listener that it does not serve.
 *
 * <p>The source address keeps an open connection on its path when a listener's role changes: it is the VIP for a
 * connection to the host itself, and {@code source} for a balanced one.
 *
 * @param link the interface through which the host reaches the VIP's owner
 * @param source the host's address on that interface
 * @param gateway the router to the VIP; empty if the VIP is on the link
 * @param listeners all listeners on the VIP
 * @param deliveringLinks the interfaces on which balanced packets and probes arrive
 * @param fallback the way of replies for which the host has no route
 */
public record LocalVip(
        IpAddress address,
        String link,
        IpAddress source,
        Optional<IpAddress> gateway,
        List<Listener> listeners,
        List<String> deliveringLinks,
        Optional<NextHop> fallback) {
    private static final String LOOPBACK = "lo";
    private static final String ANY_INTERFACE = "";

    private static final Comparator<Listener> NARROWEST_FIRST = Comparator.comparing(
                    (Listener listener) -> listener.traffic().transport().isEmpty())
            .thenComparingInt(listener -> listener.traffic().ports().last()
                    - listener.traffic().ports().first());

    /** The host's part in a listener. */
    public enum Role {
        /** Its server gets new connections. */
        SERVING,
        /** Its server gets no new connections, but may have open ones, also from the host's containers. */
        IDLE,
        /** It has no server for the listener. */
        CLIENT
    }

    /** A listener on the VIP. */
    public record Listener(Traffic traffic, Role role) {}

    /** A router, and the interface that leads to it. */
    public record NextHop(String link, IpAddress router) {}

    List<VipRouting.Rule> rules() {
        Optional<IpAddress> vip = Optional.of(address);
        List<VipRouting.Rule> rules = new ArrayList<>();
        rules.add(rule(VipRouting.Table.HOST, LOOPBACK, vip, Optional.empty()));
        rules.add(rule(VipRouting.Table.BALANCED, LOOPBACK, Optional.of(source), vip));
        deliveringLinks.forEach(name -> rules.add(rule(VipRouting.Table.HOST, name, Optional.empty(), vip)));
        listeners.stream()
                .filter(listener -> listener.traffic().ports().first() <= VipRouting.Rule.PORT_MAX)
                .sorted(NARROWEST_FIRST)
                .forEach(listener -> {
                    if (listener.role() == Role.IDLE) {
                        rules.add(rule(VipRouting.Table.BALANCED, LOOPBACK, listener.traffic()));
                    }
                    var table = listener.role() == Role.CLIENT ? VipRouting.Table.BALANCED : VipRouting.Table.HOST;
                    rules.add(rule(table, ANY_INTERFACE, listener.traffic()));
                });
        // The kernel's own rule follows, and has the same effect.
        while (rules.getLast().table() == VipRouting.Table.HOST) {
            rules.removeLast();
        }
        fallback.ifPresent(_ -> rules.add(rule(VipRouting.Table.FALLBACK, LOOPBACK, vip, Optional.empty())));
        return rules;
    }

    private static VipRouting.Rule rule(
            VipRouting.Table table, String input, Optional<IpAddress> from, Optional<IpAddress> to) {
        return new VipRouting.Rule(table, input, from, to, Optional.empty(), Optional.empty());
    }

    private VipRouting.Rule rule(VipRouting.Table table, String input, Traffic traffic) {
        Optional<PortRange> ports = traffic instanceof Traffic.Ports(var _, PortRange range, var _)
                ? Optional.of(new PortRange(range.first(), Math.min(range.last(), VipRouting.Rule.PORT_MAX)))
                : Optional.empty();
        return new VipRouting.Rule(table, input, Optional.empty(), Optional.of(address), traffic.transport(), ports);
    }

    List<VipRouting.Route> routes() {
        Optional<IpAddress> none = Optional.empty();
        List<VipRouting.Route> routes = new ArrayList<>();
        routes.add(new VipRouting.Route(
                VipRouting.Table.BALANCED, only(address), false, link, gateway, Optional.of(source)));
        routes.add(new VipRouting.Route(VipRouting.Table.HOST, only(address), true, LOOPBACK, none, none));
        if (address.family() == IpFamily.IPV4) {
            // A balanced connection may return to this host. The kernel accepts its source only by a unicast route.
            routes.add(new VipRouting.Route(VipRouting.Table.HOST, only(source), false, LOOPBACK, none, none));
        }
        var everything = new InterfacePrefix(IpAddress.ofBytes(new byte[address.bytes().length]), 0);
        fallback.ifPresent(hop -> routes.add(new VipRouting.Route(
                VipRouting.Table.FALLBACK, everything, false, hop.link(), Optional.of(hop.router()), none)));
        return routes;
    }

    private static InterfacePrefix only(IpAddress address) {
        return new InterfacePrefix(address, Byte.SIZE * address.bytes().length);
    }
}
