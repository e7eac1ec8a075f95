package io.quorumlb.lbctl.file;

import io.quorumlb.text.Pem;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads certificates and keys in PEM format. */
public final class PemFile {
    private PemFile() {}

    /**
     * Returns the certificates in file order; there is at least one.
     *
     * @throws io.quorumlb.lbctl.run.CommandFailure if the file is unusable
     */
    public static List<X509Certificate> certificates(InputFile file) {
        try {
            return Pem.certificates(file.bytes(Pem.FILE_BYTES_MAX));
        } catch (GeneralSecurityException e) {
            throw file.invalid(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the private key in a file.
     *
     * @throws io.quorumlb.lbctl.run.CommandFailure if the file is unusable; the message never quotes its content
     */
    public static PrivateKey key(InputFile file) {
        try {
            return Pem.key(file.bytes(Pem.FILE_BYTES_MAX));
        } catch (GeneralSecurityException e) {
            throw file.invalid(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the decoded content of the first PEM block with a label.
     *
     * @param kind the label after BEGIN
     * @param missingMessage the error message if there is no such block
     */
    public static byte[] block(InputFile file, String kind, String missingMessage) {
        Matcher matcher = Pattern.compile("-----BEGIN %1$s-----([A-Za-z0-9+/=\\s]+)-----END %1$s-----".formatted(kind))
                .matcher(new String(file.bytes(Pem.FILE_BYTES_MAX), StandardCharsets.ISO_8859_1));
        if (!matcher.find()) {
            throw file.invalid(missingMessage);
        }
        try {
            return Base64.getMimeDecoder().decode(matcher.group(1));
        } catch (IllegalArgumentException _) {
            throw file.invalid("the -----BEGIN %s----- block is not valid Base64".formatted(kind));
        }
    }
}
