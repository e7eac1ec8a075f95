package io.quorumlb.node.cli;

import io.quorumlb.linux.datapath.KernelDatapath;
import io.quorumlb.linux.network.Route;
import io.quorumlb.linux.network.Routes;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.proto.v1.JoinOffer;
import io.quorumlb.proto.v1.SlotFunction;
import java.io.IOException;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The host properties from which {@code lbnode init} derives its defaults.
 *
 * @param hostName the first label of the host name, in lower case; may be empty
 * @param interfaces addresses by interface, without loopback and link-local addresses
 * @param routes the kernel's routes; empty if they cannot be read
 * @param kernelDatapath whether the node can use the Open vSwitch kernel module
 */
record HostFacts(
        String hostName,
        SortedMap<String, List<InterfacePrefix>> interfaces,
        List<Route> routes,
        boolean kernelDatapath) {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    HostFacts {
        interfaces = Collections.unmodifiableSortedMap(new TreeMap<>(interfaces));
        routes = List.copyOf(routes);
    }

    /** Reads the properties of this host, omitting those that are unavailable. */
    static HostFacts read() {
        SortedMap<String, List<InterfacePrefix>> interfaces = new TreeMap<>();
        try {
            NetworkInterface.networkInterfaces()
                    .filter(candidate -> !isLoopback(candidate))
                    .forEach(candidate -> interfaces.put(candidate.getName(), addresses(candidate)));
        } catch (SocketException _) {
            // The operator has to name the interfaces then.
        }
        return new HostFacts(readHostName(), interfaces, readRoutes(), KernelDatapath.isAvailable());
    }

    /**
     * Returns the properties for a node of the offer's cluster, whose slot function can dictate the datapath.
     *
     * @throws IOException if this host cannot compute that function
     */
    HostFacts joining(JoinOffer offer) throws IOException {
        if (offer.getSlotFunction() == SlotFunction.SLOT_FUNCTION_PACKET_MARK && !kernelDatapath) {
            throw new IOException(
                    "nothing was changed: the cluster's slot function packet-mark needs the kernel datapath, but this host has no openvswitch module; install it and repeat this command, or run 'lbctl cluster slot-function multipath' and 'lbctl node add' again");
        }
        boolean allowed = offer.getBootstrap()
                || offer.getSlotFunction() == SlotFunction.SLOT_FUNCTION_MULTIPATH
                || offer.getSlotFunction() == SlotFunction.SLOT_FUNCTION_PACKET_MARK;
        return new HostFacts(hostName, interfaces, routes, kernelDatapath && allowed);
    }

    private static boolean isLoopback(NetworkInterface candidate) {
        try {
            return candidate.isLoopback();
        } catch (SocketException _) {
            // The interface has disappeared.
            return true;
        }
    }

    private static List<InterfacePrefix> addresses(NetworkInterface candidate) {
        return candidate.getInterfaceAddresses().stream()
                .filter(address -> !address.getAddress().isLinkLocalAddress())
                .map(HostFacts::prefix)
                .toList();
    }

    private static InterfacePrefix prefix(InterfaceAddress address) {
        return new InterfacePrefix(
                IpAddress.ofBytes(address.getAddress().getAddress()), address.getNetworkPrefixLength());
    }

    private static String readHostName() {
        try {
            return Files.readString(HOST_NAME).strip().toLowerCase(Locale.ROOT).split("\\.", 2)[0];
        } catch (IOException _) {
            return "";
        }
    }

    private static List<Route> readRoutes() {
        try {
            return Routes.read();
        } catch (IOException _) {
            return List.of();
        }
    }

    /** Returns the interfaces without an address, which are candidates for the bridge. */
    List<String> unusedInterfaces() {
        return interfaces.entrySet().stream()
                .filter(candidate -> candidate.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the addresses of all interfaces. */
    List<IpAddress> addresses() {
        return interfaces.values().stream()
                .flatMap(List::stream)
                .map(InterfacePrefix::address)
                .toList();
    }

    /** Returns the host's primary IPv4 address: that of the interface with the default route, or else the first one. */
    Optional<IpAddress> address() {
        List<String> byDefault = routes.stream()
                .filter(route -> route.destination().length() == 0)
                .map(Route::interfaceName)
                .toList();
        return interfaces.entrySet().stream()
                .filter(candidate -> byDefault.isEmpty() || byDefault.contains(candidate.getKey()))
                .flatMap(candidate -> candidate.getValue().stream())
                .map(InterfacePrefix::address)
                .filter(address -> address.family() == IpFamily.IPV4)
                .findFirst();
    }

    /** Returns a gateway of the host that is in the network of one of the addresses. */
    Optional<IpAddress> router(Iterable<InterfacePrefix> local) {
        for (InterfacePrefix address : local) {
            Optional<IpAddress> router = routes.stream()
                    .flatMap(route -> route.gateway().stream())
                    .filter(address::contains)
                    .findFirst();
            if (router.isPresent()) {
                return router;
            }
        }
        return Optional.empty();
    }
}
