package io.quorumlb.ovs.install;

import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.flow.Flow;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;

/**
 * The table of client entries, as the controller uses it while it records a pool's clients. Its flows expire and are not
 * part of the intent. Thread-safe; the calls that throw return when the switch has handled them.
 */
public interface ClientTable {
    /** Returns the entries in one shard of a pool. */
    List<StoredClient> list(int pool, int shard) throws DatapathException;

    /** Adds flows in order. A flow that exists is replaced, which restarts its timeout. */
    void add(List<Flow> flows) throws DatapathException;

    /** Deletes the flows with a cookie. */
    void delete(long cookie) throws DatapathException;

    /** Sends copies of entries to the switch of every receiver, without a pause. Delivery is not confirmed. */
    void send(Replication replication, List<ConnectionEntry> entries) throws DatapathException;

    /**
     * Sets the action that runs before the slots of pools change, and after entries of another switch were restored. It
     * gets the pool IDs, runs on the thread that makes the change, and may use this table.
     */
    void onChange(Consumer<SortedSet<Integer>> action);
}
