package io.quorumlb.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** No node served the request in time. Nothing was written, so the request is safe to repeat. */
public final class UnavailableException extends QuorumlbException {
    private static final long serialVersionUID = 1L;

    private final transient List<EndpointFailure> failures;
    private final transient Optional<Duration> retryAfter;
    private final boolean timedOut;

    UnavailableException(List<EndpointFailure> failures, Optional<Duration> retryAfter, boolean timedOut) {
        super(message(failures, timedOut), null);
        this.failures = List.copyOf(failures);
        this.retryAfter = retryAfter;
        this.timedOut = timedOut;
    }

    private static String message(List<EndpointFailure> failures, boolean timedOut) {
        String reasons = EndpointFailure.describe(failures);
        if (failures.isEmpty()) {
            return reasons;
        }
        return (timedOut ? "the request timed out before every node was tried: " : "no node is available: ") + reasons;
    }

    /** Returns true if the time ran out before every endpoint had a chance to respond, so the cluster may be healthy. */
    public boolean timedOut() {
        return timedOut;
    }

    /** Returns the time to wait before the next request if a node is overloaded; empty for any other failure. */
    public Optional<Duration> retryAfter() {
        return retryAfter;
    }

    /** Returns the last failure of each endpoint that was tried, the most recent one last. */
    public List<EndpointFailure> failures() {
        return failures;
    }
}
