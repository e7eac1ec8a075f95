package io.quorumlb.ovs.neighbour;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.neighbour.KernelNeighbour;
import io.quorumlb.linux.neighbour.NeighbourState;
import io.quorumlb.linux.neighbour.NeighbourTable;
import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.packet.NeighbourEntry;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads and writes MAC addresses in the kernel's neighbour table. */
public final class Neighbours {
    private Neighbours() {}

    /**
     * Returns the MAC addresses that the kernel currently uses on an interface. Failed, unresolved and multicast
     * entries are left out.
     *
     * @param interfaceName the node's internal port in the network
     * @throws LinuxException if there is no such interface or the neighbour table cannot be read
     */
    public static SortedMap<IpAddress, MacAddress> read(String interfaceName) throws LinuxException {
        int index = NetworkInterfaces.index(interfaceName);
        var found = new TreeMap<IpAddress, MacAddress>();
        for (KernelNeighbour neighbour : NeighbourTable.read()) {
            var mac = new MacAddress(neighbour.mac());
            if (neighbour.interfaceIndex() == index && neighbour.state().isUsable() && mac.isUnicast()) {
                found.put(neighbour.address(), mac);
            }
        }
        return Collections.unmodifiableSortedMap(found);
    }

    /**
     * Returns true if the kernel has a usable MAC address for the address on any interface.
     *
     * @throws LinuxException if the neighbour table cannot be read
     */
    public static boolean has(IpAddress address) throws LinuxException {
        return NeighbourTable.read().stream()
                .anyMatch(neighbour ->
                        neighbour.address().equals(address) && neighbour.state().isUsable());
    }

    /**
     * Returns true if the kernel has a permanent entry for the address on an interface.
     *
     * @throws LinuxException if there is no such interface or the neighbour table cannot be read
     */
    public static boolean isPermanent(String interfaceName, IpAddress address) throws LinuxException {
        int index = NetworkInterfaces.index(interfaceName);
        return NeighbourTable.read().stream()
                .anyMatch(neighbour -> neighbour.interfaceIndex() == index
                        && neighbour.address().equals(address)
                        && neighbour.state() == NeighbourState.PERMANENT);
    }

    /**
     * Writes the entries of lifetime {@code RENEWED} that replace neither a permanent entry nor another MAC address.
     *
     * @throws LinuxException if an interface does not exist or the kernel rejects a request
     */
    public static void renew(List<NeighbourEntry> entries) throws LinuxException {
        Map<IpAddress, List<KernelNeighbour>> table =
                NeighbourTable.read().stream().collect(Collectors.groupingBy(KernelNeighbour::address));
        Map<String, Integer> indexes = new HashMap<>();
        for (NeighbourEntry entry : entries) {
            Integer known = indexes.get(entry.interfaceName());
            int index = known != null ? known : NetworkInterfaces.index(entry.interfaceName());
            indexes.put(entry.interfaceName(), index);
            var renewed =
                    new KernelNeighbour(index, entry.address(), entry.mac().value(), NeighbourState.REACHABLE);
            if (table.getOrDefault(entry.address(), List.of()).stream().noneMatch(old -> outranks(old, renewed))) {
                NeighbourTable.replace(renewed);
            }
        }
    }

    private static boolean outranks(KernelNeighbour present, KernelNeighbour renewed) {
        return present.interfaceIndex() == renewed.interfaceIndex()
                && (present.state() == NeighbourState.PERMANENT
                        || present.state() == NeighbourState.NOARP
                        || (present.state().isUsable() && present.mac() != renewed.mac()));
    }

    /**
     * Writes an entry to the kernel's neighbour table, whatever it replaces.
     *
     * @throws LinuxException if there is no such interface or the kernel rejects the request
     */
    public static void write(NeighbourEntry entry) throws LinuxException {
        NeighbourState state = switch (entry.lifetime()) {
            case DYNAMIC, RENEWED -> NeighbourState.REACHABLE;
            case PERMANENT -> NeighbourState.PERMANENT;
        };
        int index = NetworkInterfaces.index(entry.interfaceName());
        NeighbourTable.replace(
                new KernelNeighbour(index, entry.address(), entry.mac().value(), state));
    }
}
