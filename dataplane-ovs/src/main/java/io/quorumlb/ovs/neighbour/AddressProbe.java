package io.quorumlb.ovs.neighbour;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Poller;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import java.io.IOException;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds out which hosts of a link have certain addresses, by ARP and neighbour solicitations. A host answers those even
 * if its firewall drops everything else.
 */
public final class AddressProbe {
    private static final int MAC_BYTES = 6;

    /** No second has two rounds, because a network switch may disable a port that exceeds its ARP rate limit. */
    private static final List<Duration> ROUNDS =
            List.of(Duration.ofMillis(1050), Duration.ofMillis(1050), Duration.ofMillis(400));

    /** The responses to one burst fit into a socket's receive buffer. */
    private static final int BURST = 32;

    private static final Duration BURST_PAUSE = Duration.ofMillis(2);
    /** Bounds the memory under a flood of forged responses. */
    private static final int HOSTS_MAX = 8;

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
        probe(interfaceName, requests, ROUNDS).forEach(update -> found.put(update.address(), update.mac()));
        return found;
    }

    /**
     * Sends all requests in each round, and returns the first few hosts that answered for each target. It blocks in
     * system calls.
     *
     * @param rounds the time to wait for responses after each round
     * @throws IOException if the interface has no carrier, or a request could not be sent in any round
     */
    public static List<NeighbourUpdate> probe(
            String interfaceName, List<NeighbourRequest> requests, List<Duration> rounds) throws IOException {
        NetworkInterface link = NetworkInterface.getByName(interfaceName);
        if (link == null || !link.isUp()) {
            throw cannotSend(interfaceName);
        }
        SortedMap<IpAddress, Set<NeighbourUpdate>> hosts = new TreeMap<>();
        requests.forEach(request -> hosts.put(request.target(), new LinkedHashSet<>()));
        Consumer<NeighbourUpdate> collect = update -> Optional.ofNullable(hosts.get(update.address()))
                .filter(known -> known.size() < HOSTS_MAX)
                .ifPresent(known -> known.add(update));
        Set<NeighbourRequest> unsent = new HashSet<>(requests);
        var sockets = new InterfaceSockets(interfaceName);
        try {
            String failure = sockets.open().orElse("");
            if (!failure.isEmpty()) {
                throw new IOException(failure + "; run the command as root");
            }
            for (Duration round : rounds) {
                for (int i = 0; i < requests.size(); i++) {
                    if (sockets.send(requests.get(i))) {
                        unsent.remove(requests.get(i));
                    }
                    if (i % BURST == BURST - 1) {
                        receive(sockets, BURST_PAUSE, collect);
                    }
                }
                receive(sockets, round, collect);
            }
            if (!unsent.isEmpty() || sockets.channels().isEmpty()) {
                throw cannotSend(interfaceName);
            }
            return hosts.values().stream().flatMap(Set::stream).toList();
        } catch (LinuxException e) {
            throw new IOException("cannot probe addresses on %s: %s".formatted(interfaceName, e.getMessage()), e);
        } finally {
            sockets.close();
        }
    }

    private static void receive(InterfaceSockets sockets, Duration time, Consumer<NeighbourUpdate> updates)
            throws LinuxException {
        long end = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; ) {
            Poller.await(sockets.channels(), Duration.ofNanos(left).plusMillis(1));
            left = end - System.nanoTime();
            sockets.read(updates);
        }
    }

    private static IOException cannotSend(String interfaceName) {
        return new IOException("cannot send on %s: check that the interface is up".formatted(interfaceName));
    }

    private static MacAddress macAddress(String interfaceName) throws IOException {
        NetworkInterface link = NetworkInterface.getByName(interfaceName);
        byte[] bytes = link == null ? null : link.getHardwareAddress();
        if (bytes == null || bytes.length != MAC_BYTES) {
            throw new IOException("%s is not an Ethernet interface, so it has no ARP or NDP".formatted(interfaceName));
        }
        return MacAddress.parse(HexFormat.ofDelimiter(":").formatHex(bytes));
    }
}
