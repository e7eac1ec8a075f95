package io.quorumlb.node.setup;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Says which interfaces must not be given to the switch, because somebody would be cut off. */
final class Claims {
    private final Machine machine;
    private final IpAddress control;
    private final Optional<IpAddress> session;

    /**
     * Takes what is known.
     *
     * @param control the address by which nodes speak with each other
     * @param session this machine's address in the operator's own connection
     */
    Claims(Machine machine, IpAddress control, Optional<IpAddress> session) {
        this.machine = machine;
        this.control = control;
        this.session = session;
    }

    /** Returns a sentence for each interface that must stay as it is, saying why and what to do. */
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
            return Optional.of("this machine has no interface '%s'; it has %s. 'ip -brief link' shows which has a cable"
                    .formatted(physical, String.join(", ", machine.above().keySet())));
        }
        for (String name : machine.withAllAbove(physical)) {
            String who = name.equals(physical) ? name : "%s, by %s above it,".formatted(physical, name);
            SortedSet<InterfacePrefix> addresses = machine.addresses().getOrDefault(name, new TreeSet<>());
            if (session.filter(address -> has(addresses, address)).isPresent()) {
                return Optional.of(
                        ("%s carries your own SSH connection (to %s), which would end here. Come in by another"
                                        + " interface, or give the switch another one")
                                .formatted(who, session.get()));
            }
            if (has(addresses, control)) {
                return Optional.of(("%s has %s, by which the nodes speak with each other. The switch needs an interface"
                                + " of its own; or give the node another address in cluster.nodes")
                        .formatted(who, control));
            }
            if (machine.defaultRoutes().contains(name)) {
                return Optional.of(("%s carries the machine's default route: without it nobody outside reaches this"
                                + " machine any more. Give the switch another interface, or lead the route elsewhere first"
                                + " (ip route)")
                        .formatted(who));
            }
            if (!name.equals(physical) && !addresses.isEmpty()) {
                return Optional.of(
                        "%s serves %s, which would fall silent. Remove %s first, or give the switch another interface"
                                .formatted(physical, addresses.first(), name));
            }
        }
        return Optional.empty();
    }

    private static boolean has(SortedSet<InterfacePrefix> addresses, IpAddress wanted) {
        return addresses.stream().anyMatch(address -> address.address().equals(wanted));
    }
}
