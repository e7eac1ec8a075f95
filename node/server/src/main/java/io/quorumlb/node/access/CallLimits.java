package io.quorumlb.node.access;

import io.grpc.Attributes;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.node.connection.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What all calls of clients may hold of the node at once, shared between callers. */
final class CallLimits {
    /** Calls that are worked on. */
    static final int CALLS_MAX = 512;

    /** Calls that wait until something happens: they cost little and take long, and keep nobody from working. */
    static final int WAITS_MAX = 512;

    /** Requests that have begun and are not there yet, each up to 4 MiB. */
    static final int ARRIVING_MAX = 16;

    /** Requests that are worked on, as long as they were on the wire; in memory they may take ten times as much. */
    static final long REQUEST_BYTES_MAX = 32L << 20;

    /** Answers that have not been taken. */
    static final long ANSWER_BYTES_MAX = 128L << 20;

    /** How long a caller may take for its request, and for an answer. */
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

    /** Makes limits with another patience. */
    CallLimits(Duration patience) {
        this.patience = patience;
    }

    /**
     * Begins a call; waits a little while too many other requests are on their way.
     *
     * @param method its name without the service
     * @param attributes of the call
     * @return what the call holds until it ends; empty if the caller has as many calls as it may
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
