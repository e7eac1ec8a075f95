package io.quorumlb.ovs.sourcenat.query;

import io.quorumlb.ovs.hash.Tuple;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeMap;

/** Collects the result of a query from connections in any order. Its memory is bounded by the query's limit. */
public final class ConnectionPage {
    private final ConnectionQuery query;
    private final TreeMap<ListedConnection.Key, ListedConnection> page = new TreeMap<>();
    private long lasting;
    private long young;

    public ConnectionPage(ConnectionQuery query) {
        this.query = query;
    }

    /** Counts a connection and keeps it for the page, if it matches the query. */
    public void offer(ListedConnection connection) {
        if (connection.matches(query.filter())) {
            if (connection.state().isOpen()) {
                count(connection.copied());
            }
            add(connection);
        }
    }

    void count(boolean copied) {
        lasting += copied ? 1 : 0;
        young += copied ? 0 : 1;
    }

    /** Returns false if no connection with this request can be on the page. */
    boolean mayContain(Tuple request) {
        return query.limit() > 0
                && (query.after().isEmpty()
                        || ListedConnection.Key.TUPLES.compare(
                                        request, query.after().get().request())
                                >= 0)
                && (page.size() < query.limit()
                        || ListedConnection.Key.TUPLES.compare(
                                        request, page.lastKey().request())
                                <= 0);
    }

    /** Keeps a matching connection for the page, without counting it. It may be another node's view of one that is there. */
    public void add(ListedConnection connection) {
        if (query.after().filter(last -> connection.key().compareTo(last) <= 0).isEmpty()) {
            page.merge(connection.key(), connection, ListedConnection::newer);
            if (page.size() > query.limit()) {
                page.pollLastEntry();
            }
        }
    }

    public List<ListedConnection> connections() {
        return List.copyOf(page.values());
    }

    /** Returns the result, with the current time on the clock of the stamps. */
    public ConnectionQuery.Result result(int stamp) {
        return new ConnectionQuery.Result(connections(), lasting, young, OptionalInt.of(stamp));
    }
}
