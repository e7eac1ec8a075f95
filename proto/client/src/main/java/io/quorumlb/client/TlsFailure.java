package io.quorumlb.client;

import io.quorumlb.client.EndpointFailure.Kind;
import java.io.IOException;

/** A failed TLS handshake, or a connection on which only one side uses TLS. */
final class TlsFailure extends IOException {
    private static final long serialVersionUID = 1L;

    private final Kind kind;

    private TlsFailure(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    /** Returns the failure for plain text sent to a TLS port. */
    static TlsFailure required() {
        return new TlsFailure(Kind.TLS_REQUIRED, "requires TLS: prefix the endpoint with https://, or set a CA");
    }

    static TlsFailure timeout() {
        return new TlsFailure(
                Kind.UNREACHABLE,
                "accepted the connection, but the TLS handshake timed out: the node is busy or frozen, or it does not use TLS (then prefix the endpoint with http://)");
    }

    /** Returns true if the JDK's message reports an alert from the node. */
    static boolean isAlert(String jdkMessage) {
        return jdkMessage.contains("Received fatal alert");
    }

    /** Classifies the JDK's message. */
    static TlsFailure of(String jdkMessage) {
        String detail = jdkMessage.replaceAll("\\p{Cntrl}", " ");
        if (detail.contains("Unsupported or unrecognized SSL message")) {
            return new TlsFailure(
                    Kind.MISCONFIGURED, "does not use TLS: prefix the endpoint with http:// if that is intended");
        }
        if (isAlert(detail)) {
            return new TlsFailure(
                    Kind.MISCONFIGURED,
                    "rejected the client certificate, or requires another TLS version (%s)".formatted(detail));
        }
        if (detail.contains("path building failed") || detail.contains("PKIX")) {
            return new TlsFailure(
                    Kind.UNTRUSTED_CERTIFICATE, "presented a certificate from an untrusted CA (%s)".formatted(detail));
        }
        if (detail.contains("subject alternative") || detail.contains("No name matching")) {
            return new TlsFailure(
                    Kind.WRONG_SERVER_NAME, "presented a certificate for another host name (%s)".formatted(detail));
        }
        // For example, a node that is shutting down closes the connection during the handshake.
        return new TlsFailure(Kind.UNREACHABLE, "failed the TLS handshake (%s)".formatted(detail));
    }

    EndpointFailure at(Endpoint endpoint) {
        return new EndpointFailure(endpoint, kind, String.valueOf(getMessage()));
    }
}
