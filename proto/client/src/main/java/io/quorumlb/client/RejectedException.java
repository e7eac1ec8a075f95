package io.quorumlb.client;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A node rejected the request, and nothing was written. The message is the node's own. */
public final class RejectedException extends QuorumlbException {
    private static final long serialVersionUID = 1L;

    private static final long RETRY_SECONDS_MAX = 60;

    private final Status.Code code;
    private final ErrorInfo info;
    private final transient List<FieldError> fieldErrors;
    private final transient Optional<String> certificateProblem;
    private final transient Optional<Duration> retryAfter;

    private RejectedException(
            String message,
            Status.Code code,
            ErrorInfo info,
            List<FieldError> fieldErrors,
            Optional<String> certificateProblem,
            Optional<Duration> retryAfter) {
        super(message, null);
        this.retryAfter = retryAfter;
        this.code = code;
        this.info = info;
        this.fieldErrors = fieldErrors;
        this.certificateProblem = certificateProblem;
    }

    static RejectedException of(com.google.rpc.Status status, Optional<String> certificateProblem)
            throws InvalidProtocolBufferException {
        Status.Code code = Status.fromCodeValue(status.getCode()).getCode();
        String message = status.getMessage().isBlank() ? code.name() : status.getMessage();
        ErrorInfo info = ErrorInfo.getDefaultInstance();
        List<FieldError> errors = List.of();
        Optional<Duration> retryAfter = Optional.empty();
        for (Any detail : status.getDetailsList()) {
            if (detail.is(ErrorInfo.class)) {
                info = detail.unpack(ErrorInfo.class);
            } else if (detail.is(RetryInfo.class)) {
                var delay = detail.unpack(RetryInfo.class).getRetryDelay();
                retryAfter = Optional.of(Duration.ofSeconds(
                        Math.clamp(delay.getSeconds(), 0, RETRY_SECONDS_MAX), Math.max(0, delay.getNanos())));
            } else if (detail.is(BadRequest.class)) {
                errors = detail.unpack(BadRequest.class).getFieldViolationsList().stream()
                        .map(violation -> new FieldError(violation.getField(), violation.getDescription()))
                        .toList();
            }
        }

        var only = new FieldError(info.getMetadataOrDefault("field", ""), message);
        return new RejectedException(
                message,
                code,
                info,
                errors.isEmpty() ? List.of(only) : errors,
                certificateProblem.filter(_ -> code == Status.Code.UNAUTHENTICATED),
                retryAfter);
    }

    /** Returns the delay of the {@code google.rpc.RetryInfo}; empty if there is none. */
    Optional<Duration> retryAfter() {
        return retryAfter;
    }

    /** Returns the gRPC status code. */
    public Status.Code code() {
        return code;
    }

    /** Returns the reason of the {@code google.rpc.ErrorInfo}, for example {@code INVALID}; empty if there is none. */
    public String reason() {
        return info.getReason();
    }

    /**
     * Returns the metadata of the {@code google.rpc.ErrorInfo}, such as {@code field}, {@code kind}, {@code name} and {@code limit}.
     */
    public Map<String, String> metadata() {
        return info.getMetadataMap();
    }

    /** Returns the rejected fields; there is at least one entry. */
    public List<FieldError> fieldErrors() {
        return fieldErrors;
    }

    /** Returns true if another client changed the configuration first. Read it again and repeat the write. */
    public boolean isConflict() {
        return code == Status.Code.ABORTED;
    }

    /**
     * Returns why the configured client certificate was not presented, if the code is UNAUTHENTICATED for that reason.
     */
    public Optional<String> certificateProblem() {
        return certificateProblem;
    }
}
