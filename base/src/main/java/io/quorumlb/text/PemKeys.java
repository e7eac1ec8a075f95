package io.quorumlb.text;

import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads unencrypted PEM private keys: PKCS #8, PKCS #1 (RSA) and SEC1 (EC). The last two are wrapped in a PKCS #8 envelope (RFC 5208)
 * and parsed by the JDK, because Bouncy Castle is on the class path of {@code lbctl ca} only. Errors never quote the file.
 */
public final class PemKeys {
    private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA");
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN (|RSA |EC )PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END \\1PRIVATE KEY-----");

    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte CURVE_FIELD = (byte) 0xa0;
    private static final int LONG_LENGTH = 0x80;
    private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
    private static final byte[] RSA_OID_AND_NULL = HexFormat.of().parseHex("06092a864886f70d0101010500");
    private static final byte[] EC_OID = HexFormat.of().parseHex("06072a8648ce3d0201");

    private PemKeys() {}

    /**
     * Returns the first private key in a file's content.
     *
     * @throws GeneralSecurityException with a message that follows the file's name
     */
    public static PrivateKey read(byte[] file) throws GeneralSecurityException {
        String text = new String(file, StandardCharsets.ISO_8859_1);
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
