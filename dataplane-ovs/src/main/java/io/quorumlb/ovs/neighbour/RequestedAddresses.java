package io.quorumlb.ovs.neighbour;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.packet.NeighbourRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;

/** The addresses that the node has recently tried to resolve. Thread-safe. */
final class RequestedAddresses {
    /** Longer than the longest interval between two requests for an address. */
    private static final Duration RETENTION = Duration.ofHours(12);

    private record Address(String interfaceName, IpAddress address) {}

    private final ConcurrentMap<Address, Long> requestedAt = new ConcurrentHashMap<>();
    private final AtomicLong nextCleanup = new AtomicLong(System.nanoTime() + RETENTION.toNanos());

    void add(List<NeighbourRequest> requests) {
        long now = System.nanoTime();
        requests.forEach(request -> requestedAt.put(new Address(request.interfaceName(), request.target()), now));
        long due = nextCleanup.get();
        if (now - due >= 0 && nextCleanup.compareAndSet(due, now + RETENTION.toNanos())) {
            requestedAt.values().removeIf(time -> now - time > RETENTION.toNanos());
        }
    }

    boolean contains(String interfaceName, IpAddress address) {
        return requestedAt.containsKey(new Address(interfaceName, address));
    }
}
