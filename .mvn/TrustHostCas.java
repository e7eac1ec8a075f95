import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;

/** Adds the certificates of the given PEM files to the trust store of the JDK that runs this program. Missing files are ignored. */
final class TrustHostCas {
    private static final char[] PASSWORD = "changeit".toCharArray();

    private TrustHostCas() {}

    public static void main(String[] files) throws IOException, GeneralSecurityException {
        Path path = Path.of(System.getProperty("java.home"), "lib", "security", "cacerts");
        KeyStore original = KeyStore.getInstance(path.toFile(), (char[]) null);
        // JKS, because the JDK reads its trust store without a password, and would skip a PKCS12 store's encrypted entries.
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, PASSWORD);
        for (var aliases = original.aliases(); aliases.hasMoreElements(); ) {
            add(store, original.getCertificate(aliases.nextElement()));
        }
        for (String file : files) {
            if (Files.isRegularFile(Path.of(file))) {
                try (InputStream in = Files.newInputStream(Path.of(file))) {
                    for (Certificate ca : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                        add(store, ca);
                    }
                }
            }
        }
        var bytes = new ByteArrayOutputStream();
        store.store(bytes, PASSWORD);
        // Conda links the file to its package cache, which must not change.
        Files.delete(path);
        Files.write(path, bytes.toByteArray());
    }

    private static void add(KeyStore store, Certificate ca) throws GeneralSecurityException {
        if (store.getCertificateAlias(ca) == null) {
            store.setCertificateEntry("ca-" + store.size(), ca);
        }
    }
}
