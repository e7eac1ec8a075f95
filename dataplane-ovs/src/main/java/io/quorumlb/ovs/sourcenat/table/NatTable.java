package io.quorumlb.ovs.sourcenat.table;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.openflow.IncomingFrame;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The source NAT connections of one switch. Not thread-safe. After a failure the table must be closed. */
public interface NatTable extends AutoCloseable {
    /** The time for which a closed connection keeps its source port, which covers the member's TIME_WAIT. */
    int CLOSED_SECONDS = 120;

    /** A change of the mark, the label or the timeout. A closed connection with a new timeout lets a SYN replace it. */
    record Change(ClientSide before, ClientSide after) {
        /** Asserts that the change keeps the connection's identity, and is a legal transition. */
        public Change {
            assert before.request().equals(after.request())
                            && before.member() == after.member()
                            && (!before.state().isCopied() || before.stamp() == after.stamp())
                            && before.state().mayBecome(after.state())
                            && after.fins().contains(before.fins())
                    : before + " -> " + after;
        }
    }

    /** A position in the table. It stays valid while the table changes, and may miss the connections that do. */
    interface Listing extends AutoCloseable {
        boolean isDone();

        /** Returns the next few hundred connections at most, as they are now. A later step must read them again to write. */
        List<ClientSide> next() throws DatapathException;

        @Override
        void close();
    }

    /** Passes on a packet-in of kind {@link Cookie.Kind#REPORT}. */
    void onReport(IncomingFrame report);

    /**
     * Passes on the connections whose mark or label a packet has changed since the last call. Only their tuples and
     * marks are valid. Returns false if some are missing.
     */
    boolean poll(Consumer<ClientSide> changed) throws DatapathException;

    /** Returns false if the lookups may miss connections, because reports were lost since the last listing. */
    default boolean isComplete() throws DatapathException {
        return true;
    }

    /** Returns true if reports are known to be lost, and {@link #poll} has yet to report that. Never blocks. */
    default boolean hasPendingLoss() {
        return false;
    }

    /** Returns the client sides that have these requests. */
    List<Optional<ClientSide>> clientSides(List<Tuple> requests) throws DatapathException;

    /**
     * Returns true if a member's reply has passed the entry that a request has now. The userspace datapath finds out only
     * from the client's ACK, but its flows withhold nothing of an answered handshake.
     */
    default boolean isAnswered(Tuple request) throws DatapathException {
        return clientSides(List.of(request))
                .getFirst()
                .filter(client -> !client.state().isClosed())
                .isPresent();
    }

    /** Returns the connections of these client sides. One that has found no source port has none. */
    List<Optional<NatConnection>> complete(List<ClientSide> clients) throws DatapathException;

    /** Like {@link #complete}, for reports of the last {@link #poll}. It also finds the connections that have closed since. */
    default List<Optional<NatConnection>> completeReported(List<ClientSide> reports) throws DatapathException {
        return complete(reports);
    }

    /** Returns the connections that have these replies. */
    List<Optional<NatConnection>> byReply(List<Tuple> replies) throws DatapathException;

    /** Returns true if a SYN has reopened the entries of a connection that this table still returns as closed. */
    default boolean isReopened(ClientSide closed) {
        return false;
    }

    /** Returns the connections that have these requests. */
    default List<Optional<NatConnection>> byRequest(List<Tuple> requests) throws DatapathException {
        List<Optional<ClientSide>> clients = clientSides(requests);
        Iterator<Optional<NatConnection>> found = complete(clients.stream()
                        .filter(Optional::isPresent)
                        .map(Optional::get)
                        .toList())
                .iterator();
        return clients.stream()
                .map(client -> client.isPresent() ? found.next() : Optional.<NatConnection>empty())
                .toList();
    }

    /** Returns recently closed connections that the switch still has, but the lookups no longer find. */
    default List<NatConnection> recentlyClosed(Predicate<NatConnection> wanted) {
        return List.of();
    }

    /**
     * Creates connections, and deletes any entry that has their request or reply. The table chooses the source port of
     * {@link ClientSide#translated}. Returns those for which the table has no room.
     */
    List<NatConnection> create(List<NatConnection> connections) throws DatapathException;

    /**
     * Creates the connections whose request and reply no entry has, and leaves no trace of the others. A table whose lookups
     * are cheap may create none.
     *
     * @return for each connection, whether it was created
     */
    default BitSet createIfAbsent(List<NatConnection> connections) throws DatapathException {
        return new BitSet();
    }

    /** Changes connections, unless they are gone. */
    void update(List<Change> changes) throws DatapathException;

    /** Makes the flows send the next ACK, SYN-ACK or reset of each connection's member to the controller. */
    void awaitResponses(List<NatConnection> connections) throws DatapathException;

    /** Deletes both entries of connections. */
    void delete(List<ClientSide> clients) throws DatapathException;

    /** Deletes connections whose ports belong to newer ones. */
    default void displace(List<ClientSide> clients) throws DatapathException {
        delete(clients);
    }

    /** Lists the connections whose marks have the given value in the bits of the mask. */
    Listing list(int value, int mask) throws DatapathException;

    @Override
    void close();
}
