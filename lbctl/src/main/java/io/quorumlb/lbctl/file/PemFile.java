package io.quorumlb.lbctl.file;

import io.quorumlb.text.PemKeys;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Certificates and keys as text. */
public final class PemFile {
    /** All that a machine trusts is a quarter of that. */
    private static final int BYTES_MAX = 1 << 20;

    private static final int LINE_LENGTH = 64;
    private static final byte[] LINE_END = {'\n'};

    private PemFile() {}

    /**
     * Returns the certificates of a file, in its order; at least one.
     *
     * @throws io.quorumlb.lbctl.run.CommandFailure naming the file that cannot be used
     */
    public static List<X509Certificate> certificates(InputFile file) {
        byte[] content = file.bytes(BYTES_MAX);
        try {
            List<X509Certificate> certificates =
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(new ByteArrayInputStream(content))
                            .stream()
                            .map(X509Certificate.class::cast)
                            .toList();
            if (!certificates.isEmpty()) {
                return certificates;
            }
        } catch (GeneralSecurityException _) {
            // Said below.
        }
        throw file.unfit("it has no certificate in PEM that can be read");
    }

    /**
     * Returns the private key of a file.
     *
     * @throws io.quorumlb.lbctl.run.CommandFailure naming the file that cannot be used; never what is in it
     */
    public static PrivateKey key(InputFile file) {
        try {
            return PemKeys.read(file.bytes(BYTES_MAX));
        } catch (GeneralSecurityException e) {
            throw file.unfit(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns what the first block of a kind in a file has.
     *
     * @param kind what stands behind BEGIN
     * @param missing said if there is none
     */
    public static byte[] block(InputFile file, String kind, String missing) {
        Matcher matcher = Pattern.compile("-----BEGIN %1$s-----([A-Za-z0-9+/=\\s]+)-----END %1$s-----".formatted(kind))
                .matcher(new String(file.bytes(BYTES_MAX), StandardCharsets.ISO_8859_1));
        if (!matcher.find()) {
            throw file.unfit(missing);
        }
        try {
            return Base64.getMimeDecoder().decode(matcher.group(1));
        } catch (IllegalArgumentException _) {
            throw file.unfit("what stands behind -----BEGIN %s----- is not in base 64".formatted(kind));
        }
    }

    /** Returns a block of a kind as text, with the end of its last line. */
    public static String text(String kind, byte[] content) {
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(kind, Base64.getMimeEncoder(LINE_LENGTH, LINE_END).encodeToString(content));
    }
}
