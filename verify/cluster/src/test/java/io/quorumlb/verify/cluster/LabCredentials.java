package io.quorumlb.verify.cluster;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The client credentials that {@code cluster-compose/access} creates for the lab. */
final class LabCredentials {
    private static final Path DIRECTORY = Repository.ROOT.resolve("cluster-compose/.state/access");

    private LabCredentials() {}

    /** Returns one of the files. */
    static Path file(String name) {
        return DIRECTORY.resolve(name);
    }

    /** Returns the admin's credentials. */
    static ChannelCredentials administrator() {
        try {
            return trusting()
                    .keyManager(
                            DIRECTORY.resolve("admin.crt").toFile(),
                            DIRECTORY.resolve("admin.key").toFile())
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a node's peer credentials. */
    static ChannelCredentials node(String name) {
        try {
            return trusting()
                    .keyManager(
                            DIRECTORY.resolve(name + "/peer.crt").toFile(),
                            DIRECTORY.resolve(name + "/peer.key").toFile())
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns credentials that trust the lab's nodes but present no client certificate. */
    static ChannelCredentials anonymous() {
        try {
            return trusting().build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static TlsChannelCredentials.Builder trusting() throws IOException {
        return TlsChannelCredentials.newBuilder()
                .trustManager(DIRECTORY.resolve("ca.crt").toFile());
    }

    /** Returns the same trust as an SSL context, for HTTP clients. */
    static SSLContext context() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(DIRECTORY.resolve("ca.crt"))) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    /** Returns the token of a viewer. */
    static String viewerToken() throws IOException {
        return Files.readString(DIRECTORY.resolve("viewer.token")).strip();
    }
}
