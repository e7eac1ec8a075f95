package io.quorumlb.client;

import java.util.List;

/**
 * A write may or may not be committed. To find out, send the same request with {@link #requestId} in its {@code
 * options} within ten minutes of the first attempt: the cluster applies it at most once and returns the first response.
 */
public final class UnknownOutcomeException extends QuorumlbException {
    private static final long serialVersionUID = 1L;

    private final String requestId;
    private final transient List<EndpointFailure> failures;

    UnknownOutcomeException(String requestId, List<EndpointFailure> failures) {
        super(
                (requestId.isEmpty()
                                ? "the request may still take effect: "
                                : "write %s may still be committed: ".formatted(requestId))
                        + EndpointFailure.describe(failures),
                null);
        this.requestId = requestId;
        this.failures = List.copyOf(failures);
    }

    /** Returns the request ID of the write; empty for an RPC without one, such as {@code TransferLeadership}. */
    public String requestId() {
        return requestId;
    }

    /** Returns the last failure of each endpoint that was tried, the most recent one last. */
    public List<EndpointFailure> failures() {
        return failures;
    }
}
