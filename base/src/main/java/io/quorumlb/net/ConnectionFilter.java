package io.quorumlb.net;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Selects source NAT connections. A connection must match every part; an empty part and port 0 match all.
 *
 * @param listeners listener IDs
 * @param members member IDs
 * @param sources the source addresses that the members see
 */
public record ConnectionFilter(
        SortedSet<Integer> listeners,
        SortedSet<Integer> members,
        Optional<Cidr> client,
        int clientPort,
        SortedSet<IpAddress> sources,
        int sourcePort) {
    /** Matches every connection. */
    public static final ConnectionFilter ALL =
            new ConnectionFilter(new TreeSet<>(), new TreeSet<>(), Optional.empty(), 0, new TreeSet<>(), 0);

    /** Checks the ports. */
    public ConnectionFilter {
        listeners = Collections.unmodifiableSortedSet(new TreeSet<>(listeners));
        members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
        sources = Collections.unmodifiableSortedSet(new TreeSet<>(sources));
        for (int port : new int[] {clientPort, sourcePort}) {
            if (port < 0 || port > PortRange.PORT_MAX) {
                throw new IllegalArgumentException(
                        "port %s is outside 0..%d".formatted(Integer.toUnsignedString(port), PortRange.PORT_MAX));
            }
        }
    }

    /** Returns true if the filter names a client port or a source port, so that few connections can match. */
    public boolean isExact() {
        return clientPort != 0 || sourcePort != 0;
    }

    public boolean restrictsSource() {
        return !sources.isEmpty() || sourcePort != 0;
    }

    public boolean matchesListener(int id) {
        return listeners.isEmpty() || listeners.contains(id);
    }

    public boolean matchesMember(int id) {
        return members.isEmpty() || members.contains(id);
    }

    public boolean matchesClient(IpAddress address, int port) {
        return (clientPort == 0 || clientPort == port)
                && (client.isEmpty()
                        || Cidr.masked(address, client.get().length())
                                .equals(client.get().network()));
    }

    public boolean matchesSource(IpAddress address, int port) {
        return (sourcePort == 0 || sourcePort == port) && (sources.isEmpty() || sources.contains(address));
    }
}
