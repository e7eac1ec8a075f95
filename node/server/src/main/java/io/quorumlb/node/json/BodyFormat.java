package io.quorumlb.node.json;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.Code;
import com.google.rpc.RetryInfo;
import io.quorumlb.node.connection.BoundedRequests;
import io.quorumlb.node.http.Response;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/** The encoding of request and response bodies. */
enum BodyFormat {
    /** Proto3 JSON. */
    JSON("application/json") {
        @Override
        void read(byte[] body, Message.Builder into) throws GatewayException {
            StrictJson.merge(body, into);
        }

        @Override
        byte[] bytes(Message message) {
            return JsonText.of(message).getBytes(StandardCharsets.UTF_8);
        }

        @Override
        byte[] bytes(GatewayException error) {
            return JsonText.of(error).getBytes(StandardCharsets.UTF_8);
        }
    },
    /** Binary protobuf; an error is a {@code google.rpc.Status}. */
    PROTOBUF("application/x-protobuf") {
        @Override
        void read(byte[] body, Message.Builder into) throws GatewayException {
            try {
                BoundedRequests.check(body, into);
                into.mergeFrom(body);
            } catch (InvalidProtocolBufferException e) {
                throw GatewayException.unreadable("the body is not a %s: %s"
                        .formatted(
                                into.getDescriptorForType().getName(),
                                GatewayException.excerpt(String.valueOf(e.getMessage()))));
            }
        }

        @Override
        byte[] bytes(Message message) {
            return message.toByteArray();
        }

        @Override
        byte[] bytes(GatewayException error) {
            return error.status().toByteArray();
        }
    };

    private static final int BUSY = HttpStatus.of(Code.RESOURCE_EXHAUSTED);
    private static final int UNAVAILABLE = HttpStatus.of(Code.UNAVAILABLE);

    private final String mediaType;

    BodyFormat(String mediaType) {
        this.mediaType = mediaType;
    }

    /**
     * Returns the response format for a request's content type: protobuf if the request is protobuf, otherwise JSON.
     */
    static BodyFormat forResponse(Optional<String> contentType) {
        return PROTOBUF.matches(contentType) ? PROTOBUF : JSON;
    }

    /**
     * Merges the body into an empty message.
     *
     * @throws GatewayException if the body is not this message in this format
     */
    abstract void read(byte[] body, Message.Builder into) throws GatewayException;

    abstract byte[] bytes(Message message);

    abstract byte[] bytes(GatewayException error);

    /**
     * Checks that the request declares this content type. An HTML form cannot set it, which prevents cross-site request
     * forgery.
     *
     * @throws GatewayException if it does not
     */
    void requireContentType(Optional<String> contentType) throws GatewayException {
        if (!matches(contentType)) {
            throw GatewayException.of(
                            Code.INVALID_ARGUMENT,
                            "CONTENT_TYPE",
                            "Content-Type '%s' is not supported: use '%s' or '%s'; with curl use --json"
                                    .formatted(
                                            GatewayException.excerpt(contentType.orElse("")),
                                            JSON.mediaType,
                                            PROTOBUF.mediaType))
                    .status(HttpStatus.UNSUPPORTED_MEDIA_TYPE);
        }
    }

    private boolean matches(Optional<String> contentType) {
        return contentType
                .map(type -> type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT))
                .filter(mediaType::equals)
                .isPresent();
    }

    /** Returns the HTTP response for a successful call. */
    Response response(Message message) {
        return Response.of(HttpStatus.OK, mediaType, bytes(message));
    }

    /** Returns the HTTP response for a rejected or failed call. */
    Response errorResponse(GatewayException error) {
        Response response = Response.of(error.httpStatus(), mediaType, bytes(error));
        if (error.httpStatus() == HttpStatus.METHOD_NOT_ALLOWED) {
            return response.with("Allow", "POST");
        }
        boolean retryable = error.httpStatus() == BUSY || error.httpStatus() == UNAVAILABLE;
        return retryable ? response.with("Retry-After", Long.toString(retrySeconds(error))) : response;
    }

    /** Returns the error's retry hint, rounded up; 1 if it has none. */
    private static long retrySeconds(GatewayException error) {
        try {
            for (Any detail : error.status().getDetailsList()) {
                if (detail.is(RetryInfo.class)) {
                    var delay = detail.unpack(RetryInfo.class).getRetryDelay();
                    return delay.getSeconds() + Integer.signum(delay.getNanos());
                }
            }
            return 1;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("this node wrote unreadable error details", e);
        }
    }
}
