package io.quorumlb.node.runtime;

import io.quorumlb.net.IpFamily;
import io.quorumlb.node.api.write.LinkProbe;
import io.quorumlb.ovs.neighbour.AddressProbe;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Probes addresses through packet sockets. */
final class KernelLinkProbe implements LinkProbe {
    private static final Logger LOG = LoggerFactory.getLogger(KernelLinkProbe.class);

    /** Three requests, as in RFC 5227. Its seconds of waiting would stall a write, and a host on a wired link answers within milliseconds. */
    private static final List<Duration> ROUNDS = Collections.nCopies(3, Duration.ofMillis(100));

    /** The rounds for several addresses, which would otherwise exceed the ARP rate limit of a switch port. */
    private static final List<Duration> SLOW_ROUNDS = List.of(Duration.ofMillis(1050), Duration.ofMillis(100));

    /** With more addresses of one family, a single round may exceed that limit. */
    private static final int SLOW_ADDRESSES_MAX = 10;

    /** Bounds the threads, sockets and broadcasts. */
    private static final int CONCURRENT_MAX = 16;

    private final Semaphore permits = new Semaphore(CONCURRENT_MAX, true);

    @Override
    public Optional<List<NeighbourUpdate>> send(List<NeighbourRequest> requests) {
        permits.acquireUninterruptibly();
        try {
            // A platform thread, because poll(2) would pin the carrier of a virtual one.
            return CompletableFuture.supplyAsync(
                            () -> probe(requests), Thread.ofPlatform().daemon().name("address-probe")::start)
                    .join();
        } finally {
            permits.release();
        }
    }

    private static List<Duration> rounds(List<NeighbourRequest> requests) {
        long ipv4 = requests.stream()
                .filter(request -> request.target().family() == IpFamily.IPV4)
                .count();
        long most = Math.max(ipv4, requests.size() - ipv4);
        return most > 1 && most <= SLOW_ADDRESSES_MAX ? SLOW_ROUNDS : ROUNDS;
    }

    private static Optional<List<NeighbourUpdate>> probe(List<NeighbourRequest> requests) {
        try {
            return Optional.of(AddressProbe.probe(requests.getFirst().interfaceName(), requests, rounds(requests)));
        } catch (IOException e) {
            LOG.warn("cannot probe new addresses problem=\"{}\"", e.getMessage());
            return Optional.empty();
        }
    }
}
