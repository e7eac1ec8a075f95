package io.quorumlb.quota;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Counts the connections of one port from the moment they are accepted, so that no client can lock others out. Thread-safe.
 *
 * <p>At a limit, a new connection displaces one that is still in its handshake, if the limits ask for that. Otherwise,
 * on a full port, a connection from an address with few displaces the oldest one of the address with the most.
 *
 * @param <C> the network library's type for a connection
 */
public final class ConnectionQuota<C> {
    private final ConnectionLimits limits;
    private final ByAddress open = new ByAddress();

    /** Invariant: a subset of {@link #open}. */
    private final ByAddress handshaking = new ByAddress();

    public ConnectionQuota(ConnectionLimits limits) {
        this.limits = limits;
    }

    /** Adds a connection. Beyond the limits, returns the one to close: an older one, or else the new one itself. */
    public synchronized Optional<C> add(InetSocketAddress from, C connection) {
        // The client has reused its port before the end of the earlier connection was reported.
        open.find(from).ifPresent(earlier -> remove(from, earlier));
        Optional<C> surplus = Optional.empty();
        int same = open.of(from.getAddress()).size();
        if (same >= limits.perAddress() || open.count >= limits.total()) {
            Map.Entry<InetSocketAddress, C> oldest =
                    yieldingTo(from.getAddress(), same).firstEntry();
            if (oldest == null) {
                return Optional.of(connection);
            }
            surplus = Optional.of(oldest.getValue());
            remove(oldest.getKey(), oldest.getValue());
        }
        open.put(from, connection);
        if (limits.handshakesYield()) {
            handshaking.put(from, connection);
        }
        return surplus;
    }

    /** Returns the connections of which the oldest must make room; none if the new connection is rejected. */
    private SequencedMap<InetSocketAddress, C> yieldingTo(InetAddress address, int same) {
        if (same >= limits.perAddress()) {
            return handshaking.of(address);
        }
        if (handshaking.count > 0) {
            return handshaking.most();
        }
        SequencedMap<InetSocketAddress, C> most = open.most();
        return most.size() > same + 1 ? most : new LinkedHashMap<>();
    }

    /** Records the end of a connection's handshake, and returns the connection unless it is no longer counted. */
    public synchronized Optional<C> establish(InetSocketAddress from) {
        Optional<C> connection = open.find(from);
        connection.ifPresent(found -> handshaking.remove(from, found));
        return connection;
    }

    /** Stops counting a closed connection. Does nothing for one that was displaced or rejected. */
    public synchronized void remove(InetSocketAddress from, C connection) {
        open.remove(from, connection);
        handshaking.remove(from, connection);
    }

    /** Connections by client address. Addresses and connections are in order of arrival. */
    private final class ByAddress {
        private final Map<InetAddress, SequencedMap<InetSocketAddress, C>> connections = new LinkedHashMap<>();
        private int count;

        SequencedMap<InetSocketAddress, C> of(InetAddress address) {
            return connections.getOrDefault(address, new LinkedHashMap<>());
        }

        Optional<C> find(InetSocketAddress from) {
            return Optional.ofNullable(of(from.getAddress()).get(from));
        }

        /** Returns the connections of the first address that has the most. */
        SequencedMap<InetSocketAddress, C> most() {
            return connections.values().stream()
                    .max(Comparator.comparingInt(Map::size))
                    .orElseGet(LinkedHashMap::new);
        }

        void put(InetSocketAddress from, C connection) {
            connections
                    .computeIfAbsent(from.getAddress(), _ -> new LinkedHashMap<>())
                    .put(from, connection);
            count++;
        }

        void remove(InetSocketAddress from, C connection) {
            SequencedMap<InetSocketAddress, C> same = of(from.getAddress());
            if (same.remove(from, connection)) {
                count--;
                if (same.isEmpty()) {
                    connections.remove(from.getAddress());
                }
            }
        }
    }
}
