package io.quorumlb.node.access;

import io.quorumlb.consensus.model.Caller;
import io.quorumlb.node.connection.Connection;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;

/**
 * The resources that one call holds: a call slot, a slot for receiving, its request bytes and its unread response
 * bytes. A caller that is too slow to send the request or to read the response loses its connection.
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

    /** Reserves the request's bytes. Returns false if the caller's quota is exhausted. */
    synchronized boolean request(long size) {
        arrived();
        boolean room = !ended && requests.take(caller, size);
        requested += room ? size : 0;
        return room;
    }

    /**
     * Reserves the bytes of a response.
     *
     * @param size in bytes
     * @param othersTaken true if the caller has read all earlier responses
     * @return false if the caller has too many unread responses
     */
    synchronized boolean answer(long size, boolean othersTaken) {
        if (othersTaken) {
            giveBytes();
        }
        boolean room = !ended && answers.take(caller, size);
        bytes += room ? size : 0;
        return room;
    }

    /** Marks the response as complete and starts the caller's time to read it. */
    synchronized void answered() {
        arrived();
        if (!ended) {
            limit = connection.map(it -> it.endIn(patience));
        }
    }

    /** Releases everything, once the caller has read the response or disconnected. */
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
