package io.quorumlb.net;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The policy routing of a host that has VIPs as local addresses. {@link LocalVip} describes its purpose.
 *
 * @param rules in the order in which the kernel evaluates them
 */
public record VipRouting(List<Rule> rules, List<Route> routes) {
    /** The routing of a host without VIPs. */
    public static final VipRouting NONE = new VipRouting(List.of(), List.of());

    public VipRouting {
        rules = rules.stream()
                .sorted(Comparator.comparing(Rule::family).thenComparing(rule -> rule.table() == Table.FALLBACK))
                .toList();
        routes = routes.stream()
                .distinct()
                .sorted(Comparator.comparing(Route::table).thenComparing(Route::destination))
                .toList();
    }

    /** Returns the routing for all VIPs of a host. */
    public static VipRouting of(Collection<LocalVip> vips) {
        return new VipRouting(
                vips.stream().flatMap(vip -> vip.rules().stream()).toList(),
                vips.stream().flatMap(vip -> vip.routes().stream()).toList());
    }

    /** A routing table. */
    public enum Table {
        /** Leads to the VIPs through the network. Its rules precede that of the kernel's table {@code local}. */
        BALANCED,
        /** Leads to the host itself. Its rules precede that of the kernel's table {@code local}. */
        HOST,
        /** Leads to the node's next hop. Its rules follow the host's own. */
        FALLBACK
    }

    /**
     * Selects a table for the packets that match all conditions. At least one address is present.
     *
     * @param inputInterface {@code lo} for the host's own packets; empty for all packets
     * @param ports the destination ports, up to {@value #PORT_MAX}
     */
    public record Rule(
            Table table,
            String inputInterface,
            Optional<IpAddress> from,
            Optional<IpAddress> to,
            Optional<Protocol> protocol,
            Optional<PortRange> ports) {
        /** The highest port that the kernel accepts in a rule. */
        public static final int PORT_MAX = 65_534;

        public IpFamily family() {
            return from.or(() -> to).orElseThrow().family();
        }
    }

    /**
     * A route in one of the tables.
     *
     * @param local true for the type {@code local}, false for {@code unicast}
     * @param source the source address of new connections
     */
    public record Route(
            Table table,
            InterfacePrefix destination,
            boolean local,
            String outputInterface,
            Optional<IpAddress> gateway,
            Optional<IpAddress> source) {}
}
