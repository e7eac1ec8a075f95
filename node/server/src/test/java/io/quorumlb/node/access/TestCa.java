package io.quorumlb.node.access;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A CA for tests. Its own certificate is {@code NAME.crt} in its directory. */
public final class TestCa {
    private static final Duration VALID = Duration.ofDays(30);

    private final Path directory;
    private final X509Bundle authority;

    /** Makes an authority in a directory. */
    public TestCa(Path directory, String name) throws IOException {
        this.directory = directory;
        authority = make(() -> new CertificateBuilder()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .notBefore(Instant.now())
                .notAfter(Instant.now().plus(VALID))
                .buildSelfSigned());
        write(name, authority);
    }

    /** Makes an authority {@code ca} with a certificate for each node. */
    public static TestCa ofNodes(Path directory, List<String> nodes) throws IOException {
        var ca = new TestCa(directory, "ca");
        for (String node : nodes) {
            ca.issue(node, "CN=%s, OU=quorumlb-node".formatted(node));
        }
        return ca;
    }

    /** Signs a certificate that is good from now on and writes {@code ALIAS.crt} and {@code ALIAS.key}. */
    public TestCa issue(String alias, String subject) throws IOException {
        return issue(alias, subject, Instant.now(), VALID);
    }

    /** Signs one that ended two days ago. */
    public TestCa issueEnded(String alias, String subject) throws IOException {
        return issue(alias, subject, Instant.now().minus(Duration.ofDays(3)), Duration.ofDays(1));
    }

    private TestCa issue(String alias, String subject, Instant from, Duration valid) throws IOException {
        write(
                alias,
                make(() -> new CertificateBuilder()
                        .subject(subject)
                        .addSanIpAddress("127.0.0.1")
                        .addSanDnsName("localhost")
                        .notBefore(from)
                        .notAfter(from.plus(valid))
                        .buildIssuedBy(authority)));
        return this;
    }

    /** Returns a file with the certificate of the alias; the authority's own has its name. */
    public Path certificate(String alias) {
        return directory.resolve(alias + ".crt");
    }

    /** Returns a file with the key of the alias. */
    public Path key(String alias) {
        return directory.resolve(alias + ".key");
    }

    private void write(String alias, X509Bundle made) throws IOException {
        Files.writeString(certificate(alias), made.getCertificatePEM());
        Files.writeString(key(alias), made.getPrivateKeyPEM());
    }

    private interface Making {
        X509Bundle make() throws Exception;
    }

    private static X509Bundle make(Making making) throws IOException {
        try {
            return making.make();
        } catch (Exception e) {
            throw new IOException("cannot make a certificate", e);
        }
    }
}
