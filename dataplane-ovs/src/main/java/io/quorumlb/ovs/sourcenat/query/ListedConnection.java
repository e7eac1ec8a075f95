package io.quorumlb.ovs.sourcenat.query;

import io.quorumlb.net.ConnectionFilter;
import io.quorumlb.ovs.hash.Tuple;
import java.util.Comparator;

/**
 * A source NAT connection as a node shows it to an operator.
 *
 * @param listener the listener's ID
 * @param member the member's ID
 * @param copied false while only one switch has the connection
 */
public record ListedConnection(Key key, int listener, int member, State state, boolean copied) {
    /** In the order in which a connection passes them. A UDP flow is always established. */
    public enum State {
        HANDSHAKE,
        ESTABLISHED,
        CLIENT_CLOSED,
        MEMBER_CLOSED,
        CLOSED;

        public boolean isOpen() {
            return this != HANDSHAKE && this != CLOSED;
        }
    }

    /**
     * Identifies a connection on all nodes, and orders listings by client.
     *
     * @param request from the client to the VIP
     * @param reply from the member to the source address and port
     */
    public record Key(Tuple request, Tuple reply) implements Comparable<Key> {
        static final Comparator<Tuple> TUPLES = Comparator.comparing(Tuple::source)
                .thenComparingInt(Tuple::sourcePort)
                .thenComparing(Tuple::destination)
                .thenComparingInt(Tuple::destinationPort)
                .thenComparingInt(Tuple::protocol);

        @Override
        public int compareTo(Key other) {
            int order = TUPLES.compare(request, other.request);
            return order != 0 ? order : TUPLES.compare(reply, other.reply);
        }
    }

    public boolean matches(ConnectionFilter filter) {
        return filter.matchesListener(listener)
                && filter.matchesMember(member)
                && filter.matchesClient(key.request.source(), key.request.sourcePort())
                && filter.matchesSource(key.reply.destination(), key.reply.destinationPort());
    }

    /** Returns the more recent of two nodes' views. Unless both are copies, an open connection has reused the other's ports. */
    public ListedConnection newer(ListedConnection other) {
        if (!(copied && other.copied) && state.isOpen() != other.state.isOpen()) {
            return state.isOpen() ? this : other;
        }
        return state.compareTo(other.state) >= 0 ? this : other;
    }
}
