package io.quorumlb.node.setup;

import io.quorumlb.linux.LinuxException;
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
final class InterfaceSafetyCheck {
    private static final String SHARE =
            ". To let the host keep it, write 'shared' in place of 'physical' and 'addresses'";

    private final HostInterfaces host;
    private final IpAddress control;
    private final Optional<IpAddress> session;

    /**
     * Creates the check.
     *
     * @param control the node's control address
     * @param session the local address of the operator's SSH connection
     */
    InterfaceSafetyCheck(HostInterfaces host, IpAddress control, Optional<IpAddress> session) {
        this.host = host;
        this.control = control;
        this.session = session;
    }

    /** Returns one message, with cause and remedy, for each interface that must not be attached. */
    List<String> problems(List<NetworkLink> links) {
        List<String> problems = new ArrayList<>();
        for (NetworkLink link : links) {
            problem(link.physical())
                    .ifPresent(problem -> problems.add("links.%s.physical: %s".formatted(link.name(), problem)));
        }
        return Collections.unmodifiableList(problems);
    }

    /**
     * Returns one message for each interface that cannot be shared. A shared interface may carry SSH, the control address
     * and the default route, because the host keeps it.
     */
    List<String> sharedProblems(List<SharedLink> links) throws LinuxException {
        List<String> problems = new ArrayList<>();
        for (SharedLink link : links) {
            Optional<String> problem = host.above().containsKey(link.interfaceName())
                    ? link.device().obstacle()
                    : Optional.of(missing(link.interfaceName()));
            problem.ifPresent(text -> problems.add("links.%s.shared: %s".formatted(link.name(), text)));
        }
        return Collections.unmodifiableList(problems);
    }

    private String missing(String name) {
        return "this host has no interface '%s'; it has %s. 'ip -brief link' shows which have a link"
                .formatted(name, String.join(", ", host.above().keySet()));
    }

    private Optional<String> problem(String physical) {
        if (!host.above().containsKey(physical)) {
            return Optional.of(missing(physical));
        }
        for (String name : host.withUpperDevices(physical)) {
            String subject = name.equals(physical) ? name : "%s, through %s on top of it,".formatted(physical, name);
            SortedSet<InterfacePrefix> addresses = host.addresses().getOrDefault(name, new TreeSet<>());
            if (session.filter(address -> has(addresses, address)).isPresent()) {
                return Optional.of(
                        ("%s carries your SSH connection (to %s), which would be cut. Connect through another"
                                        + " interface, or use another one for the bridge" + SHARE)
                                .formatted(subject, session.get()));
            }
            if (has(addresses, control)) {
                return Optional.of(("%s has the control address %s. The bridge needs a dedicated"
                                + " interface: use another one, or change the node's address in cluster.nodes" + SHARE)
                        .formatted(subject, control));
            }
            if (host.defaultRoutes().contains(name)) {
                return Optional.of(("%s carries the host's default route: without it the host would be"
                                + " unreachable. Use another interface for the bridge, or move the route first"
                                + " (ip route)" + SHARE)
                        .formatted(subject));
            }
            if (!name.equals(physical) && !addresses.isEmpty()) {
                return Optional.of(
                        "%s carries %s, which would become unreachable. Remove %s first, or use another interface for the bridge"
                                .formatted(physical, addresses.first(), name));
            }
        }
        return Optional.empty();
    }

    private static boolean has(SortedSet<InterfacePrefix> addresses, IpAddress target) {
        return addresses.stream().anyMatch(address -> address.address().equals(target));
    }
}
