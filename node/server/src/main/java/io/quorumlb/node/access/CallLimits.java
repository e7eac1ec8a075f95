package io.quorumlb.node.access;

import io.grpc.Attributes;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.node.connection.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Limits the resources that concurrent client calls may hold, with quotas per caller. */
final class CallLimits {
    /** Calls in progress. */
    static final int CALLS_MAX = 512;

    /**
     * Long polls and watches. They are cheap and long-lived, so they have their own limit and cannot block other calls.
     */
    static final int WAITS_MAX = 512;

    /** Requests that are still being received, each up to 4 MiB. */
    static final int ARRIVING_MAX = 16;

    /** Wire size of the requests in progress. Parsed requests may take ten times as much memory. */
    static final long REQUEST_BYTES_MAX = 32L << 20;

    /** Size of the responses that clients have not read yet. */
    static final long ANSWER_BYTES_MAX = 128L << 20;

    /** The time that a caller has to send its request, and to read a response. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration TURN_MAX = Duration.ofSeconds(5);
    private static final List<String> WAITING = List.of("ListChanges", "WaitForGeneration", "Watch");

    private final Shares calls = new Shares(CALLS_MAX);
    private final Shares waits = new Shares(WAITS_MAX);
    private final Shares arriving = new Shares(ARRIVING_MAX);
    private final Shares requests = new Shares(REQUEST_BYTES_MAX);
    private final Shares answers = new Shares(ANSWER_BYTES_MAX);
    private final Duration patience;

    CallLimits() {
        this(PATIENCE);
    }

    /** Creates limits with another transfer timeout. */
    CallLimits(Duration patience) {
        this.patience = patience;
    }

    /**
     * Admits a call, waiting briefly if too many requests are being received.
     *
     * @param method the method name without the service
     * @param attributes the call's attributes
     * @return the resources that the call holds until it ends; empty if the caller is at its limit
     */
    Optional<HeldByCall> begin(String method, Caller caller, Attributes attributes) {
        Shares places = WAITING.contains(method) ? waits : calls;
        if (!places.take(caller, 1)) {
            return Optional.empty();
        }
        try {
            if (arriving.awaitOne(caller, TURN_MAX)) {
                return Optional.of(new HeldByCall(
                        caller, places, arriving, requests, answers, Connection.of(attributes), patience));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        places.give(caller, 1);
        return Optional.empty();
    }
}
