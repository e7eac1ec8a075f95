package io.quorumlb.ovs.sourcenat.table;

import io.quorumlb.ovs.hash.Tuple;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The connections that the controller knows to be in a switch of the userspace datapath. */
final class ConnectionIndex {
    /** The history of a connection's conntrack entries, which decides how the controller may write them. */
    enum Entries {
        /** They were created for this connection. */
        OWN,

        /** They have served an earlier connection, whose end may have left them with a short timeout. */
        INHERITED
    }

    /** A connection, with the state of its entries, which only the controller remembers. */
    static final class Known {
        private NatConnection connection;
        private long expiresAt;

        /** Invariant: it never changes. Only new entries end an inheritance. */
        private final Entries entries;

        /** The FINs that have passed this switch's conntrack. Invariant: they only grow. */
        private Fins tracked;

        /** A SYN has returned the closed entries to a handshake. Its first ACK replaces this connection. */
        private boolean reopened;

        private Known(NatConnection connection, Entries entries, Fins tracked) {
            this.connection = connection;
            this.entries = entries;
            this.tracked = tracked;
        }

        ConnectionState state() {
            return connection.client().state();
        }

        Entries entries() {
            return entries;
        }

        /** Returns true if conntrack has seen the end, and so has given the entries the timeout of a closed connection. */
        boolean isClosedInConntrack() {
            return tracked == Fins.BOTH;
        }

        boolean isReopened() {
            return reopened;
        }

        void reopen() {
            reopened = true;
        }

        void track(Fins passed) {
            tracked = tracked.plus(passed);
        }
    }

    private final LongSupplier seconds;

    /** Invariant: each of the three maps holds a connection only under its own tuple. */
    private final Map<Tuple, Known> byRequest = new LinkedHashMap<>();

    private final Map<Tuple, Known> byTranslated = new HashMap<>();
    private final Map<Tuple, Known> byReply = new HashMap<>();

    /** Creates an index whose connections expire by a monotonic clock. */
    ConnectionIndex(LongSupplier seconds) {
        this.seconds = seconds;
    }

    Optional<Known> byRequest(Tuple request) {
        return live(byRequest.get(request));
    }

    Optional<Known> byTranslated(Tuple translated) {
        return live(byTranslated.get(translated));
    }

    Optional<Known> byReply(Tuple reply) {
        return live(byReply.get(reply));
    }

    /** Returns the connection with its remaining time. */
    NatConnection read(Known known) {
        return known.connection.with(
                known.connection.client().expiringIn((int) (known.expiresAt - seconds.getAsLong())));
    }

    List<Tuple> requests() {
        return List.copyOf(byRequest.keySet());
    }

    /** Adds a connection, and forgets those that have one of its tuples. */
    void put(NatConnection connection, Entries entries, Fins tracked) {
        ClientSide client = connection.client();
        remove(byRequest.get(client.request()));
        remove(byTranslated.get(client.translated()));
        remove(byReply.get(connection.reply()));
        var known = new Known(connection, entries, tracked);
        known.expiresAt = seconds.getAsLong() + client.secondsLeft();
        byRequest.put(client.request(), known);
        byTranslated.put(client.translated(), known);
        byReply.put(connection.reply(), known);
    }

    /** Changes all but a connection's tuples. */
    void set(Known known, ClientSide client) {
        ClientSide old = known.connection.client();
        assert old.request().equals(client.request()) : old + " -> " + client;
        // The maps hold the old tuples, so equal new ones would double the memory.
        known.connection = known.connection.with(new ClientSide(
                old.request(),
                old.translated(),
                client.mark(),
                client.stamp(),
                client.sender(),
                client.port(),
                true,
                0));
        known.expiresAt = seconds.getAsLong() + client.secondsLeft();
    }

    /** Records the tuple that the switch has chosen between a connection's two entries. Returns true if it is new. */
    boolean setTranslated(Known known, Tuple translated) {
        ClientSide client = known.connection.client();
        if (client.translated().equals(translated)
                || !client.translated().destination().equals(translated.destination())) {
            return false;
        }
        byTranslated.remove(client.translated(), known);
        byTranslated.put(translated, known);
        known.connection = known.connection.with(client.translatedTo(translated));
        return true;
    }

    void remove(@Nullable Known known) {
        if (known != null) {
            byRequest.remove(known.connection.client().request(), known);
            byTranslated.remove(known.connection.client().translated(), known);
            byReply.remove(known.connection.reply(), known);
        }
    }

    void clear() {
        byRequest.clear();
        byTranslated.clear();
        byReply.clear();
    }

    private Optional<Known> live(@Nullable Known known) {
        if (known != null && known.expiresAt <= seconds.getAsLong()) {
            remove(known);
            return Optional.empty();
        }
        return Optional.ofNullable(known);
    }
}
