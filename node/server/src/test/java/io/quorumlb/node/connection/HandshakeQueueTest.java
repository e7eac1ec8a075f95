package io.quorumlb.node.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.quota.ConnectionLimits;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
    private final HandshakeQueue<String> queue = new HandshakeQueue<>(new ConnectionLimits(4, 3));

    @Test
    void addressesTakeTurns() {
        assertEquals(List.of(), add("1a", "1b", "1c", "2a"));
        assertEquals(List.of("1a", "2a", "1b", "1c"), pollAll());
    }

    @Test
    void addressWithTheMostConnectionsLosesItsNewest() {
        assertEquals(List.of("1d", "1c"), add("1a", "1b", "1c", "1d", "2a", "3a"));
        assertEquals(List.of("1a", "2a", "3a", "1b"), pollAll());
        assertEquals(List.of(), add("1e", "1f", "2b", "2c"));
    }

    /** Adds connections whose names begin with the last digit of their address, and returns those to close. */
    private List<String> add(String... connections) {
        return Stream.of(connections)
                .flatMap(name -> queue.add(InetAddress.ofLiteral("192.0.2." + name.charAt(0)), name).stream())
                .toList();
    }

    private List<String> pollAll() {
        return Stream.generate(queue::poll)
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .toList();
    }
}
