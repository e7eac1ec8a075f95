package io.quorumlb.client;

import com.google.protobuf.ByteString;
import java.time.Duration;

/** The outcome of one request to one endpoint. */
sealed interface CallAttempt {
    /** The node sent a serialized response. */
    record Responded(ByteString response) implements CallAttempt {}

    /** The node sent an error that a retry would not resolve. */
    record Rejected(RejectedException error) implements CallAttempt {}

    /** The node is overloaded and did not execute the request; it asks for a pause before the next attempt. */
    record Shed(EndpointFailure failure, Duration retryAfter) implements CallAttempt {}

    /** The attempt failed, and another endpoint or a later attempt may succeed. */
    record Failed(EndpointFailure failure) implements CallAttempt {}
}
