package io.quorumlb.consensus.monitor;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * The CA certificates that a probe trusts.
 *
 * @param pem concatenated PEM blocks, at most {@value #LENGTH_MAX} characters
 */
public record CaCertificates(String pem) {
    private static final int LENGTH_MAX = 16 * 1024;
    private static final String BEGIN = "-----BEGIN CERTIFICATE-----";
    private static final String END = "-----END CERTIFICATE-----";
    private static final int LINE = 64;
    /** The DER tag of a sequence, which is the first byte of every certificate. */
    private static final byte SEQUENCE = 0x30;

    /** Validates that the text has certificates and no private key, and drops any text between the blocks. */
    public CaCertificates {
        if (pem.contains("PRIVATE KEY-----")) {
            throw new IllegalArgumentException(
                    "tls_authority contains a private key: supply only the CA certificates, and treat the key as compromised");
        }
        StringBuilder blocks = new StringBuilder();
        blocks(pem).forEach(block -> blocks.append(block).append('\n'));
        if (blocks.isEmpty()) {
            throw new IllegalArgumentException(
                    "tls_authority contains no certificate: PEM that begins with %s expected".formatted(BEGIN));
        }
        if (blocks.length() > LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "tls_authority has %d characters, at most %d are allowed: include only the CAs that sign the members' certificates"
                            .formatted(blocks.length(), LENGTH_MAX));
        }
        pem = blocks.toString();
    }

    private static List<String> blocks(String pem) {
        List<String> blocks = new ArrayList<>();
        for (int begin = pem.indexOf(BEGIN); begin >= 0; begin = pem.indexOf(BEGIN, begin + 1)) {
            int end = pem.indexOf(END, begin);
            if (end < 0) {
                throw new IllegalArgumentException(
                        "tls_authority: certificate %d is truncated: %s expected".formatted(blocks.size() + 1, END));
            }
            blocks.add(block(pem.substring(begin + BEGIN.length(), end), blocks.size() + 1));
        }
        return blocks;
    }

    private static String block(String text, int number) {
        byte[] bytes;
        try {
            bytes = Base64.getMimeDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "tls_authority: certificate %d is not Base64: %s".formatted(number, e.getMessage()), e);
        }
        if (bytes.length < 2 || bytes[0] != SEQUENCE) {
            throw new IllegalArgumentException("tls_authority: block %d is not a certificate".formatted(number));
        }
        return BEGIN + "\n" + Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(bytes) + "\n" + END;
    }
}
