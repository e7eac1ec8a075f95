package io.quorumlb.consensus.monitor;

import io.quorumlb.net.PlainText;
import java.util.List;
import java.util.Locale;

/**
 * The TLS settings of a probe.
 *
 * @param trust the certificates to accept
 * @param name the DNS name to send as SNI and, unless any certificate is trusted, to verify; at most 253 characters;
 *     empty to send and verify no name
 * @param clientCertificate the name of the certificate to present, which cannot be a path; empty for none
 */
public record ProbeTls(Trust trust, String name, String clientCertificate) {
    private static final int NAME_LENGTH_MAX = 253;
    private static final int LABEL_LENGTH_MAX = 63;

    /** The certificates that a probe accepts. */
    public sealed interface Trust {
        /** Certificates from a CA in the node's system trust store. */
        record SystemCas() implements Trust {}

        /** Certificates from the given CA. */
        record CustomCa(CaCertificates certificates) implements Trust {}

        /** Any certificate, including expired ones, without verification. */
        record AnyCertificate() implements Trust {}
    }

    /** Validates the names and converts the DNS name to lower case. */
    public ProbeTls {
        if (!clientCertificate.matches("[A-Za-z0-9_-]{0,63}")) {
            // The value is not quoted, because it may be a pasted key.
            throw new IllegalArgumentException(
                    "monitor tls_client_certificate: a name of at most 63 letters, digits, _ and - expected, not a path"
                            + " or PEM; each node reads NAME.pem from its probeCertificates directory");
        }
        name = name.toLowerCase(Locale.ROOT);
        if (!name.isEmpty() && !isDnsName(name)) {
            throw new IllegalArgumentException("monitor tls_name '%s': a DNS name expected, for example web.example.com"
                    .formatted(PlainText.of(name, NAME_LENGTH_MAX)));
        }
    }

    /** Creates settings without a client certificate. */
    public ProbeTls(Trust trust, String name) {
        this(trust, name, "");
    }

    static boolean isDnsName(String name) {
        boolean labels = List.of(name.split("\\.", -1)).stream().allMatch(ProbeTls::isLabel);
        // Rejects IPv4 addresses: the last label of a DNS name is never numeric.
        boolean address = name.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
        return name.length() <= NAME_LENGTH_MAX && labels && !address;
    }

    private static boolean isLabel(String label) {
        return !label.isEmpty()
                && label.length() <= LABEL_LENGTH_MAX
                && label.charAt(0) != '-'
                && label.charAt(label.length() - 1) != '-'
                && label.chars()
                        .allMatch(c -> (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_');
    }
}
