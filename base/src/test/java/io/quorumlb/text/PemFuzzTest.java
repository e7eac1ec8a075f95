package io.quorumlb.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;

/** Any key file gives a key that survives a round trip, or an error that does not quote the file. */
class PemFuzzTest extends FuzzTarget {
    /** The bytes of a PKCS #8 envelope before the RSA key. */
    private static final int RSA_ENVELOPE_BYTES = 26;

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                key("file", () -> FuzzCase.utf8("# comment\n" + Pem.text(generate("EC", 256)))),
                der(
                        "pkcs8",
                        "PRIVATE KEY",
                        () -> List.of(
                                generate("EC", 256).getEncoded(),
                                generate("EdDSA", 255).getEncoded())),
                der("pkcs1", "RSA PRIVATE KEY", () -> {
                    byte[] pkcs8 = generate("RSA", 1024).getEncoded();
                    return List.of(Arrays.copyOfRange(pkcs8, RSA_ENVELOPE_BYTES, pkcs8.length));
                }),
                der(
                        "sec1",
                        "EC PRIVATE KEY",
                        () -> List.of(HexFormat.of()
                                .parseHex("30310201010420" + "11".repeat(32) + "a00a06082a8648ce3d030107"))));
    }

    private static FuzzCase<PrivateKey> key(String name, Callable<List<byte[]>> seeds) {
        return FuzzCase.of(name, seeds, Pem::key)
                .rejecting(
                        GeneralSecurityException.class,
                        error -> assertTrue(
                                String.valueOf(error.getMessage()).matches("the (private key|file has no) .*"),
                                error::getMessage))
                .checking(key ->
                        assertEquals(key, Pem.key(FuzzCase.utf8(Pem.text(key)).getFirst())));
    }

    /** Creates a case whose input is the DER content of a block. */
    private static FuzzCase<PrivateKey> der(String name, String label, Callable<List<byte[]>> seeds) {
        return key(name, seeds)
                .repairing(der -> FuzzCase.utf8(Pem.text(label, der)).getFirst());
    }

    private static PrivateKey generate(String algorithm, int bits) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair().getPrivate();
    }
}
