package io.quorumlb.ovs.neighbour;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Finds the changes among the ARP and ND frames of all hosts on one link. It keeps the MAC addresses of the hosts that
 * it saw last. Not thread-safe.
 */
final class MoveDetector {
    static final int HOSTS_MAX = 8192;

    /** A host that has been silent for longer may have used another MAC address meanwhile. */
    static final Duration REPEAT_WINDOW = Duration.ofMinutes(10);

    private final SequencedMap<IpAddress, Host> hosts = new LinkedHashMap<>();

    /** @param announcedNanos the time of the last announcement of this MAC address */
    private record Host(MacAddress mac, Optional<Long> announcedNanos) {}

    /** Handles gratuitous ARP or an unsolicited advertisement. It counts as a move unless it is a repeat. */
    Optional<NeighbourMove> onAnnouncement(IpAddress address, MacAddress mac, long nowNanos) {
        Optional<Host> known = store(address, new Host(mac, Optional.of(nowNanos)));
        boolean repeat = known.filter(host -> host.mac().equals(mac))
                .flatMap(Host::announcedNanos)
                .filter(at -> nowNanos - at < REPEAT_WINDOW.toNanos())
                .isPresent();
        return repeat
                ? Optional.empty()
                : Optional.of(
                        new NeighbourMove(address, mac, known.map(Host::mac).filter(old -> !old.equals(mac))));
    }

    /** Handles a broadcast ARP request. It counts as a move if the sender had another MAC address. */
    Optional<NeighbourMove> onRequest(IpAddress address, MacAddress mac, long nowNanos) {
        Host known = hosts.get(address);
        if (known != null && !known.mac().equals(mac)) {
            return onAnnouncement(address, mac, nowNanos);
        }
        var _ = store(address, known == null ? new Host(mac, Optional.empty()) : known);
        return Optional.empty();
    }

    /**
     * Records the MAC address of an unknown host. It replaces none: the kernel's entry may be stale, and some bonds
     * give each peer another MAC address.
     */
    void onHint(IpAddress address, MacAddress mac) {
        var _ = store(address, hosts.getOrDefault(address, new Host(mac, Optional.empty())));
    }

    private Optional<Host> store(IpAddress address, Host host) {
        Optional<Host> before = Optional.ofNullable(hosts.putLast(address, host));
        if (hosts.size() > HOSTS_MAX) {
            hosts.pollFirstEntry();
        }
        return before;
    }
}
