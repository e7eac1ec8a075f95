package io.quorumlb.ovs.install;

import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.connection.StoredEntry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The controller's access to a switch's connection table. Thread-safe. Calls block, and pace themselves so that they
 * delay neither forwarding nor flow changes; a long list takes seconds. A call that fails may have handled a part of
 * its entries.
 */
public interface ConnectionTable {
    /** Receives the batches of a listing, which may be empty. */
    @FunctionalInterface
    interface BatchConsumer<T, E extends Exception> {
        void accept(List<T> batch) throws DatapathException, E;
    }

    /**
     * Returns the number of parts in which the table is read; at least 1.
     *
     * @throws DatapathException if the switch did not respond
     */
    int parts() throws DatapathException;

    /**
     * Returns the entries of one part, in no particular order. Entries for replies are left out.
     *
     * @param part from 0 to {@link #parts} - 1
     * @throws DatapathException if the part cannot be read in full
     */
    List<StoredEntry> read(int part) throws DatapathException;

    /**
     * Passes the entries of one part to a consumer, in at least one batch. Unlike {@link #read}, it takes bounded memory
     * for a part of any size. The consumer may block and may change the table; entries that change meanwhile may be
     * missing or appear twice.
     *
     * @throws DatapathException if the part cannot be read in full
     */
    default <E extends Exception> void stream(int part, BatchConsumer<StoredEntry, E> consumer)
            throws DatapathException, E {
        consumer.accept(read(part));
    }

    /**
     * Returns the client entries of a pool with client affinity, in no particular order.
     *
     * @throws DatapathException if they cannot be read in full
     */
    List<StoredClient> clients(int pool) throws DatapathException;

    /**
     * Makes this switch process copies of the entries, as if a peer had sent them, and returns when it has. Without the
     * flows that receive copies, the switch drops them.
     *
     * @param tag the cluster's tag
     * @throws DatapathException if the switch rejected a request or did not respond
     */
    void receive(long tag, CopyKind kind, List<ConnectionEntry> entries) throws DatapathException;

    /**
     * Writes entries that another switch holds, without replacing newer knowledge of a connection. A client entry
     * replaces this switch's.
     *
     * @throws DatapathException if the switch rejected a request or did not respond
     */
    default void restore(long tag, List<ConnectionEntry> entries) throws DatapathException {
        Map<CopyKind, List<ConnectionEntry>> byKind =
                entries.stream().collect(Collectors.groupingBy(CopyKind::restoring, TreeMap::new, Collectors.toList()));
        for (var part : byKind.entrySet()) {
            receive(tag, part.getKey(), part.getValue());
        }
    }

    /**
     * Sends copies of the entries to every receiver. Delivery is not confirmed.
     *
     * @throws DatapathException if the switch rejected a request or did not respond
     */
    void send(Replication replication, CopyKind kind, List<ConnectionEntry> entries) throws DatapathException;

    /**
     * Sends each entry's client a segment to which an established TCP connection responds with an ACK. Delivery is not
     * confirmed. A table whose clients have no TCP stack does nothing.
     *
     * @throws DatapathException if the switch rejected a request or did not respond
     */
    default void probe(List<ConnectionEntry> entries) throws DatapathException {}

    /**
     * Deletes the entries with these addresses and ports from this switch, whatever their mark and label are by now.
     *
     * @throws DatapathException if the switch rejected a request or did not respond
     */
    void delete(List<ConnectionEntry> entries) throws DatapathException;
}
