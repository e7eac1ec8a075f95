package io.quorumlb.lbctl.client;

import io.grpc.Status;

/** The outcome of one request to one node. */
public sealed interface CallAttempt<R> {
    /** The node sent a response. */
    record Responded<R>(R response) implements CallAttempt<R> {}

    /** The node rejected the request; any other node would reject it too. */
    record Rejected<R>(Status status) implements CallAttempt<R> {}

    /** The request had no effect: the node was unreachable or reported that it is unavailable. */
    record NotExecuted<R>(String reason) implements CallAttempt<R> {}

    /** The request was sent but no response arrived, so the node may have executed it. */
    record Lost<R>(String reason) implements CallAttempt<R> {}
}
