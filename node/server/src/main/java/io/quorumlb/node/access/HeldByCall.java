package io.quorumlb.node.access;

import io.quorumlb.consensus.model.Caller;
import io.quorumlb.node.connection.Connection;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;

/**
 * What one call holds of the node: a place among the calls, one among requests on their way, the bytes of its request, and those of
 * answers that its caller has not taken. Who takes too long for the request or for an answer loses its connection.
 */
final class HeldByCall {
    private final Caller caller;
    private final Shares places;
    private final Shares arriving;
    private final Shares requests;
    private final Shares answers;
    private final Optional<Connection> connection;
    private final Duration patience;
    private Optional<Future<?>> limit;
    private boolean arrived;
    private long requested;
    private long bytes;
    private boolean ended;

    HeldByCall(
            Caller caller,
            Shares places,
            Shares arriving,
            Shares requests,
            Shares answers,
            Optional<Connection> connection,
            Duration patience) {
        this.caller = caller;
        this.places = places;
        this.arriving = arriving;
        this.requests = requests;
        this.answers = answers;
        this.connection = connection;
        this.patience = patience;
        this.limit = connection.map(it -> it.endIn(patience));
    }

    private void arrived() {
        if (!arrived) {
            arrived = true;
            arriving.give(caller, 1);
            limit.ifPresent(it -> it.cancel(false));
        }
    }

    /** Keeps the bytes of a request for the call; returns false if its caller has too many in work. */
    synchronized boolean request(long size) {
        arrived();
        boolean room = !ended && requests.take(caller, size);
        requested += room ? size : 0;
        return room;
    }

    /**
     * An answer is to be sent.
     *
     * @param size in bytes
     * @param othersTaken true if the caller has taken those before
     * @return false if the caller lets too much wait
     */
    synchronized boolean answer(long size, boolean othersTaken) {
        if (othersTaken) {
            giveBytes();
        }
        boolean room = !ended && answers.take(caller, size);
        bytes += room ? size : 0;
        return room;
    }

    /** Nothing more is sent: the rest is up to the caller. */
    synchronized void answered() {
        arrived();
        if (!ended) {
            limit = connection.map(it -> it.endIn(patience));
        }
    }

    /** The caller has taken all, or has gone. */
    synchronized void end() {
        arrived();
        if (!ended) {
            ended = true;
            giveBytes();
            if (requested > 0) {
                requests.give(caller, requested);
            }
            places.give(caller, 1);
            limit.ifPresent(it -> it.cancel(false));
        }
    }

    private void giveBytes() {
        if (bytes > 0) {
            answers.give(caller, bytes);
            bytes = 0;
        }
    }
}
