package io.quorumlb.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Parses and writes PEM certificates and private keys, for the node, the client library and lbctl. Errors never quote the content.
 */
public final class Pem {
    /** The size limit for PEM files: four times a typical system CA bundle. */
    public static final int FILE_BYTES_MAX = 1 << 20;

    /** The system CA bundles of Debian, Alpine and Red Hat, including CAs added by an administrator. */
    private static final List<Path> SYSTEM_CA_BUNDLES =
            List.of(Path.of("/etc/ssl/certs/ca-certificates.crt"), Path.of("/etc/pki/tls/certs/ca-bundle.crt"));

    private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA");
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN (|RSA |EC )PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END \\1PRIVATE KEY-----");

    private static final int LINE_LENGTH = 64;
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte CURVE_FIELD = (byte) 0xa0;
    private static final int LONG_LENGTH = 0x80;
    private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
    private static final byte[] RSA_OID_AND_NULL = HexFormat.of().parseHex("06092a864886f70d0101010500");
    private static final byte[] EC_OID = HexFormat.of().parseHex("06072a8648ce3d0201");

    private Pem() {}

    /**
     * Returns the certificates in a file's content, in order; there is at least one.
     *
     * @throws GeneralSecurityException with a message that follows the file's name
     */
    public static List<X509Certificate> certificates(byte[] file) throws GeneralSecurityException {
        try {
            List<X509Certificate> certificates =
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(new ByteArrayInputStream(normalized(file)))
                            .stream()
                            .map(X509Certificate.class::cast)
                            .toList();
            if (!certificates.isEmpty()) {
                return certificates;
            }
        } catch (CertificateException _) {
            // Reported below.
        }
        throw new CertificateException("no readable PEM certificate found");
    }

    /** Returns PEM as the JDK needs it: without a byte order mark or indentation, and not in UTF-16. DER is unchanged. */
    private static byte[] normalized(byte[] file) {
        String text = TextFile.decodeLoosely(file);
        return text.contains("-----BEGIN ")
                ? text.lines()
                        .map(String::strip)
                        .collect(Collectors.joining("\n", "", "\n"))
                        .getBytes(StandardCharsets.US_ASCII)
                : file;
    }

    /** Trusts the system's CA bundle, or the JDK's default trust store if there is none. */
    public static X509ExtendedTrustManager systemTrustManager() throws GeneralSecurityException, IOException {
        for (Path file : SYSTEM_CA_BUNDLES) {
            if (Files.isReadable(file)) {
                return trustManager(certificates(Files.readAllBytes(file)));
            }
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init((KeyStore) null);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    /** Returns a PKIX trust manager that trusts only the given CAs. */
    public static X509ExtendedTrustManager trustManager(List<X509Certificate> cas) throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(null, null);
        } catch (IOException e) {
            throw new GeneralSecurityException("cannot create an empty key store", e);
        }
        for (X509Certificate ca : cas) {
            store.setCertificateEntry("ca-" + store.size(), ca);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    /**
     * Returns the first unencrypted private key in a file's content. PKCS #1 (RSA) and SEC1 (EC) keys are wrapped in a
     * PKCS #8 envelope (RFC 5208) for the JDK, because Bouncy Castle is on the class path only of commands that sign.
     *
     * @throws GeneralSecurityException with a message that follows the file's name
     */
    public static PrivateKey key(byte[] file) throws GeneralSecurityException {
        String text = TextFile.decodeLoosely(file);
        Matcher block = KEY.matcher(text);
        if (!block.find()) {
            throw new GeneralSecurityException(
                    text.contains("ENCRYPTED")
                            ? "the private key is encrypted: decrypt it with 'openssl pkey -in FILE -out NEW'"
                            : "the file has no private key in PKCS #8, PKCS #1 or SEC1 (-----BEGIN [RSA |EC ]PRIVATE KEY-----)");
        }
        byte[] pkcs8;
        try {
            byte[] encoded = Base64.getMimeDecoder().decode(block.group(2));
            pkcs8 = switch (block.group(1)) {
                case "RSA " -> envelope(der(SEQUENCE, RSA_OID_AND_NULL), encoded);
                case "EC " -> envelope(der(SEQUENCE, EC_OID, curve(encoded)), encoded);
                default -> encoded;
            };
        } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException _) {
            throw new GeneralSecurityException("the private key cannot be read: it is not valid base 64 or DER");
        }
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (InvalidKeySpecException _) {
                // Try the next algorithm.
            }
        }
        throw new GeneralSecurityException("the private key cannot be read as one of " + ALGORITHMS);
    }

    /** Returns a PEM block with the given label, including the final newline. */
    public static String text(String label, byte[] content) {
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(
                        label,
                        Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(content));
    }

    /** Returns a private key as an unencrypted PKCS #8 block. */
    public static String text(PrivateKey key) {
        return text("PRIVATE KEY", key.getEncoded());
    }

    /** Returns one block for each certificate. */
    public static String text(List<X509Certificate> chain) {
        var text = new StringBuilder();
        for (X509Certificate certificate : chain) {
            try {
                text.append(text("CERTIFICATE", certificate.getEncoded()));
            } catch (CertificateException e) {
                throw new IllegalStateException("a decoded certificate must be encodable", e);
            }
        }
        return text.toString();
    }

    private static byte[] envelope(byte[] algorithm, byte[] key) {
        return der(SEQUENCE, VERSION_0, algorithm, der(OCTET_STRING, key));
    }

    /** Returns the content of the field {@code parameters [0]} of an ECPrivateKey (RFC 5915). */
    private static byte[] curve(byte[] key) {
        ByteBuffer fields = next(ByteBuffer.wrap(key));
        while (fields.get(fields.position()) != CURVE_FIELD) {
            ByteBuffer _ = next(fields);
        }
        ByteBuffer content = next(fields);
        byte[] curve = new byte[content.remaining()];
        content.get(curve);
        return curve;
    }

    /** Consumes one DER element and returns its content. */
    private static ByteBuffer next(ByteBuffer input) {
        byte _ = input.get();
        int length = Byte.toUnsignedInt(input.get());
        if (length >= LONG_LENGTH) {
            byte[] digits = new byte[length - LONG_LENGTH];
            input.get(digits);
            length = new BigInteger(1, digits).intValue();
        }
        ByteBuffer content = input.slice(input.position(), length);
        input.position(input.position() + length);
        return content;
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        int digits = length < LONG_LENGTH ? 0 : Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
        ByteBuffer element = ByteBuffer.allocate(2 + digits + length);
        element.put((byte) tag).put((byte) (digits == 0 ? length : LONG_LENGTH + digits));
        for (int digit = digits - 1; digit >= 0; digit--) {
            element.put((byte) (length >>> (digit * Byte.SIZE)));
        }
        for (byte[] part : parts) {
            element.put(part);
        }
        return element.array();
    }
}
