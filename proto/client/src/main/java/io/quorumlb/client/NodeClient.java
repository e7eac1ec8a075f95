package io.quorumlb.client;

import io.quorumlb.client.EndpointFailure.Kind;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The addresses and pooled connections of one endpoint. Each address of a host name may be a different node.
 * Thread-safe.
 */
final class NodeClient implements AutoCloseable {
    /** A node accepts 64 connections from one address. */
    private static final int IDLE_MAX = 8;

    private final Endpoint endpoint;
    private final Optional<TlsDialer> tls;
    private final Deque<HttpConnection> idle = new ArrayDeque<>();
    private final Set<HttpConnection> active = new HashSet<>();
    private boolean closed;

    /** The result of the last lookup, the preferred address first. */
    private volatile List<SocketAddress> addresses = List.of();

    NodeClient(Endpoint endpoint, Optional<TlsDialer> tls) {
        this.endpoint = endpoint;
        this.tls = tls.filter(_ -> endpoint.secured());
    }

    Endpoint endpoint() {
        return endpoint;
    }

    /**
     * Sends a request to the first address that executes or rejects it.
     *
     * @param limit the limit towards which all waits count
     * @param connectTimeout the time allowed to reach a node; a frozen node accepts TCP but does not count as reached
     * @param responseTimeout the time allowed for the response, evaluated after the node is reached
     */
    CallAttempt call(
            Request request,
            Optional<String> token,
            WaitLimit limit,
            Duration connectTimeout,
            Supplier<Duration> responseTimeout) {
        List<SocketAddress> candidates = resolve(limit);
        Optional<EndpointFailure> reported = Optional.empty();
        WaitLimit connect = limit.next(connectTimeout);
        for (int i = 0; i < candidates.size() && (i == 0 || !connect.isExpired()); i++) {
            Duration share = connect.remaining().dividedBy(candidates.size() - i);
            CallAttempt attempt = exchange(candidates.get(i), request, token, limit.next(share), responseTimeout);
            if (!(attempt instanceof CallAttempt.Failed(EndpointFailure failure))) {
                return attempt;
            }
            addresses = rotated(candidates, i + 1);
            if (failure.kind() == Kind.UNKNOWN_OUTCOME) {
                return attempt;
            }
            // A node's own error is more useful than another address's refused connection.
            if (reported.isEmpty() || failure.kind() != Kind.UNREACHABLE) {
                reported = Optional.of(failure);
            }
            if (failure.kind() == Kind.UNAVAILABLE) {
                connect = limit.next(WaitLimit.min(connectTimeout, responseTimeout.get()));
            }
        }
        return new CallAttempt.Failed(
                reported.orElseGet(() -> new EndpointFailure(endpoint, Kind.UNREACHABLE, "unknown host")));
    }

    /** Makes later requests start at the host's next address. */
    void nextAddress() {
        addresses = rotated(addresses, 1);
    }

    /**
     * Looks the host up for every request, because a long-lived client must follow DNS changes. The JDK caches the
     * result.
     */
    private List<SocketAddress> resolve(WaitLimit limit) {
        if (endpoint.scheme() == Endpoint.Scheme.UNIX) {
            return List.of(UnixDomainSocketAddress.of(endpoint.host()));
        }
        List<SocketAddress> known = addresses;
        // Loads the JDK's network library, which is not a wait.
        var _ = InetAddress.getLoopbackAddress();
        List<SocketAddress> found = limit.counting(this::lookUp);
        if (found.isEmpty()) {
            // The last known addresses may still work while DNS is down.
            return known;
        }
        if (found.size() == known.size() && found.containsAll(known)) {
            return known;
        }
        addresses = List.copyOf(found);
        return found;
    }

    private List<SocketAddress> lookUp() {
        List<SocketAddress> found = new ArrayList<>();
        try {
            for (InetAddress address : InetAddress.getAllByName(endpoint.host())) {
                found.add(new InetSocketAddress(address, endpoint.port()));
            }
            return Collections.unmodifiableList(found);
        } catch (UnknownHostException _) {
            return List.of();
        }
    }

    private static List<SocketAddress> rotated(List<SocketAddress> list, int first) {
        List<SocketAddress> copy = new ArrayList<>(list);
        Collections.rotate(copy, -first);
        return List.copyOf(copy);
    }

    private CallAttempt exchange(
            SocketAddress address,
            Request request,
            Optional<String> token,
            WaitLimit connect,
            Supplier<Duration> responseTimeout) {
        while (true) {
            HttpConnection connection = acquire(address);
            boolean reused = connection.isReusable();
            CallAttempt attempt;
            try {
                attempt = connection.exchange(request, token, connect, responseTimeout);
            } finally {
                release(connection);
            }
            // Nodes close idle connections. The request body was not sent, so reconnecting is safe.
            boolean stale =
                    reused && attempt instanceof CallAttempt.Failed(var failure) && failure.kind() == Kind.UNREACHABLE;
            if (!stale) {
                return attempt;
            }
            takeIdle().forEach(HttpConnection::close);
            if (connect.isExpired()) {
                return attempt;
            }
        }
    }

    private synchronized HttpConnection acquire(SocketAddress address) {
        HttpConnection connection = idle.stream()
                .filter(pooled -> pooled.address().equals(address))
                .findFirst()
                .orElseGet(() -> new HttpConnection(endpoint, address, tls));
        idle.remove(connection);
        active.add(connection);
        if (closed) {
            connection.abort();
        }
        return connection;
    }

    private void release(HttpConnection connection) {
        Optional<HttpConnection> surplus = Optional.of(connection);
        synchronized (this) {
            active.remove(connection);
            if (!closed && connection.isReusable()) {
                idle.addFirst(connection);
                surplus = idle.size() > IDLE_MAX ? Optional.of(idle.removeLast()) : Optional.empty();
            }
        }
        surplus.ifPresent(HttpConnection::close);
    }

    private synchronized List<HttpConnection> takeIdle() {
        List<HttpConnection> taken = List.copyOf(idle);
        idle.clear();
        return taken;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            active.forEach(HttpConnection::abort);
        }
        takeIdle().forEach(HttpConnection::close);
    }
}
