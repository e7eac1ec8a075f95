package io.quorumlb.node.probe;

import java.io.IOException;
import java.io.Serial;
import java.util.Objects;

/** A failed probe, with a message for operators. */
final class ProbeFailure extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** The kinds of failure that decide what follows, such as a second connection. */
    enum Kind {
        /** The member's certificate was rejected. */
        CERTIFICATE,
        /** The member responded to HTTP/1.1 with HTTP/2 frames or with status 505. */
        WANTS_HTTP_2,
        /** The member declared that it has not processed the request (RFC 9113, 8.7). */
        NOT_PROCESSED,
        /** Nothing arrived from the member's host. */
        SILENT,
        /** The member accepted the connection, and did not respond in time. */
        TIMEOUT,
        OTHER
    }

    private final Kind kind;

    ProbeFailure(String message) {
        this(Kind.OTHER, message);
    }

    ProbeFailure(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    static Kind kindOf(IOException failure) {
        return failure instanceof ProbeFailure known ? known.kind : Kind.OTHER;
    }

    /** Returns the message, never null. */
    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }

    /** Returns the failure of a connection attempt: silence, unless the host has refused it or nothing was sent. */
    static IOException ofConnect(IOException cause) {
        if (cause instanceof LocalSendException || TcpConnector.isRefusal(cause)) {
            return cause;
        }
        var silence = new ProbeFailure(Kind.SILENT, Prober.reason(cause));
        silence.initCause(cause);
        return silence;
    }
}
