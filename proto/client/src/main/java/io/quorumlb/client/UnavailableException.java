package io.quorumlb.client;

import java.util.List;

/** No node served the request in time. Nothing was written, so the request is safe to repeat. */
public final class UnavailableException extends QuorumlbException {
    private static final long serialVersionUID = 1L;

    private final transient List<EndpointFailure> failures;

    UnavailableException(List<EndpointFailure> failures) {
        super("no node is available: " + EndpointFailure.describe(failures), null);
        this.failures = List.copyOf(failures);
    }

    /** Returns the last failure of each endpoint that was tried, the most recent one last. */
    public List<EndpointFailure> failures() {
        return failures;
    }
}
