package io.quorumlb.lbctl.client;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import io.quorumlb.lbctl.run.FieldError;
import io.quorumlb.lbctl.run.Rejection;
import java.util.List;

/** Carries the google.rpc details of an error as the cause of its gRPC status. */
final class ErrorDetails extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Rejection rejection;

    ErrorDetails(com.google.rpc.Status status) throws InvalidProtocolBufferException {
        super(status.getMessage(), null, false, false);
        ErrorInfo info = ErrorInfo.getDefaultInstance();
        List<FieldError> errors = List.of();
        for (Any detail : status.getDetailsList()) {
            if (detail.is(ErrorInfo.class)) {
                info = detail.unpack(ErrorInfo.class);
            } else if (detail.is(BadRequest.class)) {
                errors = detail.unpack(BadRequest.class).getFieldViolationsList().stream()
                        .map(violation -> new FieldError(violation.getField(), violation.getDescription()))
                        .toList();
            }
        }
        var only = new FieldError(info.getMetadataOrDefault("field", ""), status.getMessage());
        this.rejection = new Rejection(info.getReason(), errors.isEmpty() ? List.of(only) : errors);
    }

    Rejection rejection() {
        return rejection;
    }
}
