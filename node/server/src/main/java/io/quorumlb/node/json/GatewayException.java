package io.quorumlb.node.json;

import com.google.protobuf.Any;
import com.google.rpc.BadRequest;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;

/** A failed gateway request: a {@code google.rpc.Status} and the corresponding HTTP status. */
final class GatewayException extends Exception {
    private static final long serialVersionUID = 1L;
    private static final String DOMAIN = "quorumlb";
    private static final int EXCERPT_MAX = 200;

    private final Status status;
    private final int httpStatus;

    private GatewayException(Status status, int httpStatus) {
        super(status.getMessage(), null, false, false);
        this.status = status;
        this.httpStatus = httpStatus;
    }

    /** Wraps the status that a call ended with. */
    static GatewayException of(Status status) {
        // A code unknown to this version stays unchanged in the body.
        Code code = Code.forNumber(status.getCode());
        return new GatewayException(status, HttpStatus.of(code == null ? Code.UNKNOWN : code));
    }

    /**
     * Returns an error raised by the gateway itself.
     *
     * @param reason machine-readable, in upper case
     * @param message human-readable
     */
    static GatewayException of(Code code, String reason, String message) {
        return of(Status.newBuilder()
                .setCode(code.getNumber())
                .setMessage(message)
                .addDetails(info(reason))
                .build());
    }

    /** Returns the error for a body that cannot be parsed as the request message. */
    static GatewayException unreadable(String message) {
        return of(Status.newBuilder()
                .setCode(Code.INVALID_ARGUMENT_VALUE)
                .setMessage(message)
                .addDetails(info("UNREADABLE"))
                .addDetails(Any.pack(BadRequest.newBuilder()
                        .addFieldViolations(BadRequest.FieldViolation.newBuilder()
                                .setField("body")
                                .setDescription(message))
                        .build()))
                .build());
    }

    /** Returns the error for a request that exceeds a gateway limit. */
    static GatewayException limitExceeded(int httpStatus, String field, long limit, String message) {
        ErrorInfo info = ErrorInfo.newBuilder()
                .setReason("LIMIT")
                .setDomain(DOMAIN)
                .putMetadata("field", field)
                .putMetadata("limit", Long.toString(limit))
                .build();
        return new GatewayException(
                Status.newBuilder()
                        .setCode(Code.RESOURCE_EXHAUSTED_VALUE)
                        .setMessage(message)
                        .addDetails(Any.pack(info))
                        .build(),
                httpStatus);
    }

    /** Returns the same error with a different HTTP status. */
    GatewayException status(int other) {
        return new GatewayException(status, other);
    }

    private static Any info(String reason) {
        return Any.pack(
                ErrorInfo.newBuilder().setReason(reason).setDomain(DOMAIN).build());
    }

    /** Makes untrusted text safe to quote: its first line, truncated and without control characters. */
    static String excerpt(String text) {
        String line = text.lines().findFirst().orElse("").replaceAll("\\p{Cntrl}", "?");
        return line.length() > EXCERPT_MAX ? line.substring(0, EXCERPT_MAX) + "..." : line;
    }

    Status status() {
        return status;
    }

    int httpStatus() {
        return httpStatus;
    }
}
