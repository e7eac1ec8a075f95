package io.quorumlb.lbctl.client;

import java.io.IOException;

/** A failed TLS handshake, or a connection on which only one side uses TLS. */
final class TlsFailure extends IOException {
    private static final long serialVersionUID = 1L;

    /** The message used when the node requires TLS and the client sent plain text. */
    static final String TLS_REQUIRED = "TLS is required";

    /** The message used when the node accepted the connection but did not complete the handshake. */
    static final String HANDSHAKE_TIMEOUT = "TLS handshake timed out";

    /** Creates the failure from the JDK's message. */
    TlsFailure(String message) {
        super(message.replaceAll("\\p{Cntrl}", " "));
    }

    /** Returns the cause and a next step, to follow the endpoint in an error message. */
    String describe() {
        String message = String.valueOf(getMessage());
        if (message.equals(TLS_REQUIRED)) {
            return "requires TLS: prefix the endpoint with https://, or set --tls-ca";
        }
        if (message.equals(HANDSHAKE_TIMEOUT)) {
            return "accepted the connection, but the TLS handshake timed out: the node is busy or frozen, or it does not use TLS (then prefix the endpoint with http://)";
        }
        if (message.startsWith("Unsupported or unrecognized SSL message")) {
            return "does not use TLS: prefix the endpoint with http:// if that is intended";
        }
        if (message.startsWith("Received fatal alert")) {
            return "rejected the client certificate, or requires another TLS version (%s)".formatted(message);
        }
        if (message.contains("path building failed") || message.contains("PKIX")) {
            return "presented a certificate that --tls-ca does not trust (%s)".formatted(message);
        }
        if (message.contains("subject alternative") || message.contains("No name matching")) {
            return "presented a certificate for another host name: see --tls-server-name (%s)".formatted(message);
        }
        return "failed the TLS handshake (%s)".formatted(message);
    }
}
