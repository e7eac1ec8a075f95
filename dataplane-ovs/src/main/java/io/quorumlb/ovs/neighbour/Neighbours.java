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
import java.util.SortedMap;
import java.util.TreeMap;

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
     * Writes an entry to the kernel's neighbour table.
     *
     * @throws LinuxException if there is no such interface or the kernel rejects the request
     */
    public static void write(NeighbourEntry entry) throws LinuxException {
        NeighbourState state = switch (entry.lifetime()) {
            case DYNAMIC -> NeighbourState.REACHABLE;
            case PERMANENT -> NeighbourState.PERMANENT;
        };
        int index = NetworkInterfaces.index(entry.interfaceName());
        NeighbourTable.replace(
                new KernelNeighbour(index, entry.address(), entry.mac().value(), state));
    }
}
