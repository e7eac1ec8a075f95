package io.quorumlb.node.setup;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Finds interfaces that must not be attached to the bridge because the host or the operator would lose connectivity.
 */
final class Claims {
    private final Machine machine;
    private final IpAddress control;
    private final Optional<IpAddress> session;

    /**
     * Creates the check.
     *
     * @param control the node's control address
     * @param session the local address of the operator's SSH connection
     */
    Claims(Machine machine, IpAddress control, Optional<IpAddress> session) {
        this.machine = machine;
        this.control = control;
        this.session = session;
    }

    /** Returns one message, with cause and remedy, for each interface that must not be attached. */
    List<String> against(List<NetworkLink> links) {
        List<String> problems = new ArrayList<>();
        for (NetworkLink link : links) {
            problem(link.physical())
                    .ifPresent(problem -> problems.add("links.%s.physical: %s".formatted(link.name(), problem)));
        }
        return Collections.unmodifiableList(problems);
    }

    private Optional<String> problem(String physical) {
        if (!machine.above().containsKey(physical)) {
            return Optional.of("this host has no interface '%s'; it has %s. 'ip -brief link' shows which have a link"
                    .formatted(physical, String.join(", ", machine.above().keySet())));
        }
        for (String name : machine.withAllAbove(physical)) {
            String who = name.equals(physical) ? name : "%s, through %s on top of it,".formatted(physical, name);
            SortedSet<InterfacePrefix> addresses = machine.addresses().getOrDefault(name, new TreeSet<>());
            if (session.filter(address -> has(addresses, address)).isPresent()) {
                return Optional.of(
                        ("%s carries your SSH connection (to %s), which would be cut. Connect through another"
                                        + " interface, or use another one for the bridge")
                                .formatted(who, session.get()));
            }
            if (has(addresses, control)) {
                return Optional.of(("%s has the control address %s. The bridge needs a dedicated"
                                + " interface: use another one, or change the node's address in cluster.nodes")
                        .formatted(who, control));
            }
            if (machine.defaultRoutes().contains(name)) {
                return Optional.of(("%s carries the host's default route: without it the host would be"
                                + " unreachable. Use another interface for the bridge, or move the route first"
                                + " (ip route)")
                        .formatted(who));
            }
            if (!name.equals(physical) && !addresses.isEmpty()) {
                return Optional.of(
                        "%s carries %s, which would become unreachable. Remove %s first, or use another interface for the bridge"
                                .formatted(physical, addresses.first(), name));
            }
        }
        return Optional.empty();
    }

    private static boolean has(SortedSet<InterfacePrefix> addresses, IpAddress wanted) {
        return addresses.stream().anyMatch(address -> address.address().equals(wanted));
    }
}
