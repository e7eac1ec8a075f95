package io.quorumlb.node.peer;

import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The outcome of a query for one node's source NAT connections. */
public sealed interface QueryOutcome {
    /** The node has listed its switch. */
    record Listed(ConnectionQuery.Result result) implements QueryOutcome {}

    /** The node has not responded, or could not list its switch. */
    record Failed(String reason) implements QueryOutcome {}

    /** Returns the outcome of a query on this node. The future never fails. */
    static CompletableFuture<QueryOutcome> of(CompletableFuture<ConnectionQuery.Result> query) {
        return query.<QueryOutcome>thenApply(Listed::new).exceptionally(thrown -> {
            Throwable cause =
                    thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
            return new Failed(String.valueOf(cause.getMessage()));
        });
    }
}
