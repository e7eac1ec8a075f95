package io.quorumlb.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** No node served the request in time. Nothing was written, so the request is safe to repeat. */
public final class UnavailableException extends QuorumlbException {
    private static final long serialVersionUID = 1L;

    private final transient List<EndpointFailure> failures;
    private final transient Optional<Duration> retryAfter;

    UnavailableException(List<EndpointFailure> failures) {
        this(failures, Optional.empty());
    }

    UnavailableException(List<EndpointFailure> failures, Optional<Duration> retryAfter) {
        super("no node is available: " + EndpointFailure.describe(failures), null);
        this.failures = List.copyOf(failures);
        this.retryAfter = retryAfter;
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
