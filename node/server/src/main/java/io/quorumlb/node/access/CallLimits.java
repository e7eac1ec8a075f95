package io.quorumlb.node.access;

import io.grpc.Attributes;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.node.connection.GrpcConnection;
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
    static final long RESPONSE_BYTES_MAX = 128L << 20;

    /** The time that a caller has to send its request, and to read a response. */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration ADMISSION_WAIT_MAX = Duration.ofSeconds(5);
    private static final List<String> LONG_POLL_METHODS = List.of("ListChanges", "WaitForGeneration", "Watch");

    private final CallerQuota calls = new CallerQuota(CALLS_MAX);
    private final CallerQuota waits = new CallerQuota(WAITS_MAX);
    private final CallerQuota arriving = new CallerQuota(ARRIVING_MAX);
    private final CallerQuota requests = new CallerQuota(REQUEST_BYTES_MAX);
    private final CallerQuota responses = new CallerQuota(RESPONSE_BYTES_MAX);
    private final Duration transferTimeout;

    CallLimits() {
        this(TRANSFER_TIMEOUT);
    }

    /** Creates limits with another transfer timeout. */
    CallLimits(Duration transferTimeout) {
        this.transferTimeout = transferTimeout;
    }

    /**
     * Admits a call, waiting briefly if too many requests are being received.
     *
     * @param method the method name without the service
     * @param attributes the call's attributes
     * @return the resources that the call holds until it ends; empty if the caller is at its limit
     */
    Optional<CallResources> begin(String method, Caller caller, Attributes attributes) {
        CallerQuota slots = LONG_POLL_METHODS.contains(method) ? waits : calls;
        if (!slots.tryAcquire(caller, 1)) {
            return Optional.empty();
        }
        try {
            if (arriving.acquireOne(caller, ADMISSION_WAIT_MAX)) {
                return Optional.of(new CallResources(
                        caller, slots, arriving, requests, responses, GrpcConnection.of(attributes), transferTimeout));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        slots.release(caller, 1);
        return Optional.empty();
    }
}
