package io.quorumlb.lbctl;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;

/** A CA, a node certificate for 127.0.0.1 and a client certificate. */
final class TlsFiles {
    private final Path directory;
    private final X509Bundle authority;
    private final X509Bundle node;

    /** Makes them in a directory; files of the names {@code ca}, {@code node} and {@code client}. */
    TlsFiles(Path directory) throws IOException {
        this(directory, "CN=ca");
    }

    /** Makes them with an authority of this name. */
    TlsFiles(Path directory, String name) throws IOException {
        this.directory = directory;
        try {
            authority = new CertificateBuilder()
                    .subject(name)
                    .setIsCertificateAuthority(true)
                    .buildSelfSigned();
            node = new CertificateBuilder()
                    .subject("CN=n1")
                    .addSanIpAddress("127.0.0.1")
                    .addSanDnsName("n1.example.org")
                    .buildIssuedBy(authority);
            write("ca", authority);
            write("node", node);
            write(
                    "client",
                    new CertificateBuilder()
                            .subject("CN=anna, OU=quorumlb-admin")
                            .buildIssuedBy(authority));
        } catch (Exception e) {
            throw new IOException("cannot make certificates", e);
        }
    }

    private void write(String alias, X509Bundle made) throws IOException {
        Files.writeString(crt(alias), made.getCertificatePEM());
        Files.writeString(key(alias), made.getPrivateKeyPEM());
    }

    Path crt(String alias) {
        return directory.resolve(alias + ".crt");
    }

    Path key(String alias) {
        return directory.resolve(alias + ".key");
    }

    /** Returns the node's side. */
    SSLContext ofNode() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                node.toKeyManagerFactory().getKeyManagers(),
                authority.toTrustManagerFactory().getTrustManagers(),
                null);
        return context;
    }
}
