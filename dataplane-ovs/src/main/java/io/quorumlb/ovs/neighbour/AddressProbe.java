package io.quorumlb.ovs.neighbour;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Poller;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.packet.NeighbourRequest;
import java.io.IOException;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds out which hosts of a link have certain addresses, by ARP and neighbour solicitations. A host answers those even
 * if its firewall drops everything else.
 */
public final class AddressProbe {
    private static final int MAC_BYTES = 6;
    private static final int ROUNDS = 4;
    private static final Duration ROUND = Duration.ofMillis(400);

    private AddressProbe() {}

    /**
     * Queries each target several times and returns the MAC address of those that answered.
     *
     * @param senders the targets, each with the local address from which to query it
     * @throws IOException if a request cannot be sent, so that silence always means an unused address
     */
    public static SortedMap<IpAddress, MacAddress> resolve(
            String interfaceName, SortedMap<IpAddress, IpAddress> senders) throws IOException {
        MacAddress mac = macAddress(interfaceName);
        List<NeighbourRequest> requests = senders.entrySet().stream()
                .map(it -> new NeighbourRequest(interfaceName, mac, it.getValue(), it.getKey()))
                .toList();
        SortedMap<IpAddress, MacAddress> found = new TreeMap<>();
        var sockets = new InterfaceSockets(interfaceName);
        try {
            for (int round = 0; round < ROUNDS && found.size() < senders.size(); round++) {
                send(
                        sockets,
                        requests.stream()
                                .filter(it -> !found.containsKey(it.target()))
                                .toList());
                long end = System.nanoTime() + ROUND.toNanos();
                long left = ROUND.toNanos();
                while (left > 0) {
                    Poller.await(sockets.channels(), Duration.ofNanos(left).plusMillis(1));
                    left = end - System.nanoTime();
                    sockets.read(update -> {
                        if (senders.containsKey(update.address())) {
                            found.put(update.address(), update.mac());
                        }
                    });
                }
            }
            return found;
        } catch (LinuxException e) {
            throw new IOException("cannot probe addresses on %s: %s".formatted(interfaceName, e.getMessage()), e);
        } finally {
            sockets.close();
        }
    }

    private static MacAddress macAddress(String interfaceName) throws IOException {
        NetworkInterface link = NetworkInterface.getByName(interfaceName);
        byte[] bytes = link == null ? null : link.getHardwareAddress();
        if (bytes == null || bytes.length != MAC_BYTES) {
            throw new IOException("%s is not an Ethernet interface, so it has no ARP or NDP".formatted(interfaceName));
        }
        return MacAddress.parse(HexFormat.ofDelimiter(":").formatHex(bytes));
    }

    private static void send(InterfaceSockets sockets, List<NeighbourRequest> requests) throws IOException {
        String failure = sockets.open().orElse("");
        if (!failure.isEmpty()) {
            throw new IOException(failure + "; run the command as root");
        }
        for (NeighbourRequest request : requests) {
            if (!sockets.send(request)) {
                throw new IOException("cannot send on %s: check that the interface is up".formatted(sockets.name()));
            }
        }
    }
}
