package io.quorumlb.node.connection;

import io.quorumlb.quota.ConnectionLimits;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The accepted connections of one port that wait for their TLS handshake. Client addresses take turns, so one client's
 * burst does not delay another client. Not thread-safe.
 */
final class HandshakeQueue<C> {
    private final ConnectionLimits limits;
    private final SequencedMap<InetAddress, Deque<C>> waiting = new LinkedHashMap<>();
    private int count;

    HandshakeQueue(ConnectionLimits limits) {
        this.limits = limits;
    }

    /** Adds a connection. Beyond the limits, returns the one to close: the newest of the address with the most. */
    Optional<C> add(InetAddress from, C connection) {
        Deque<C> own = waiting.computeIfAbsent(from, _ -> new ArrayDeque<>());
        if (own.size() >= limits.perAddress()) {
            return Optional.of(connection);
        }
        own.addLast(connection);
        if (count < limits.total()) {
            count++;
            return Optional.empty();
        }
        Deque<C> longest = waiting.values().stream()
                .max(Comparator.comparingInt(Deque::size))
                .orElseThrow();
        C surplus = longest.removeLast();
        waiting.values().removeIf(Deque::isEmpty);
        return Optional.of(surplus);
    }

    /** Removes the connection whose turn it is. */
    Optional<C> poll() {
        return Optional.ofNullable(waiting.pollFirstEntry()).map(first -> {
            C next = first.getValue().removeFirst();
            if (!first.getValue().isEmpty()) {
                waiting.putLast(first.getKey(), first.getValue());
            }
            count--;
            return next;
        });
    }

    /** Removes all connections. */
    List<C> drain() {
        List<C> all = waiting.values().stream().flatMap(Deque::stream).toList();
        waiting.clear();
        count = 0;
        return all;
    }
}
