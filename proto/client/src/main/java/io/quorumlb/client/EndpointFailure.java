package io.quorumlb.client;

import io.grpc.Status;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A failed attempt at one endpoint.
 *
 * @param endpoint the endpoint
 * @param kind the category of the failure
 * @param message a description that follows the endpoint, for example "connection refused"
 * @param code the status code, if the node sent an error response
 */
public record EndpointFailure(Endpoint endpoint, Kind kind, String message, Optional<Status.Code> code) {
    /** The categories of failures. */
    public enum Kind {
        /** The request was not sent, because the node did not accept a connection or the request headers. */
        UNREACHABLE,
        /** The node did not execute the request, for example because it has no leader. */
        UNAVAILABLE,
        /** The request was sent and may have been executed. */
        UNKNOWN_OUTCOME,
        /** The node requires TLS, but the endpoint does not use it. */
        TLS_REQUIRED,
        /** The node's certificate is not issued by a trusted CA. */
        UNTRUSTED_CERTIFICATE,
        /** The node's certificate is for another host name. */
        WRONG_SERVER_NAME,
        /** Any other mismatch of settings, such as a wrong port or a rejected client certificate. */
        MISCONFIGURED
    }

    EndpointFailure(Endpoint endpoint, Kind kind, String message) {
        this(endpoint, kind, message, Optional.empty());
    }

    /** Returns true if a later attempt with the same settings may succeed. */
    boolean isTransient() {
        return kind == Kind.UNREACHABLE || kind == Kind.UNAVAILABLE || kind == Kind.UNKNOWN_OUTCOME;
    }

    static String describe(List<EndpointFailure> failures) {
        return failures.isEmpty()
                ? "the request timed out or was aborted"
                : failures.stream().map(EndpointFailure::toString).collect(Collectors.joining(", "));
    }

    /** Returns the endpoint followed by the message. */
    @Override
    public String toString() {
        return endpoint + " " + message;
    }
}
