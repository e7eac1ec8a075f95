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
 */
public record ProbeTls(Trust trust, String name) {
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

    /** Validates the name and converts it to lower case. */
    public ProbeTls {
        name = name.toLowerCase(Locale.ROOT);
        if (!name.isEmpty() && !isDnsName(name)) {
            throw new IllegalArgumentException("monitor tls_name '%s': a DNS name expected, for example web.example.com"
                    .formatted(PlainText.of(name, NAME_LENGTH_MAX)));
        }
    }

    private static boolean isDnsName(String name) {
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
