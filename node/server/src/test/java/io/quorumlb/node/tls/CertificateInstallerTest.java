package io.quorumlb.node.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ca.CertificateAuthority;
import io.quorumlb.ca.CertificateUse;
import io.quorumlb.ca.Subject;
import io.quorumlb.ca.Validity;
import io.quorumlb.proto.v1.NodeCertificates;
import io.quorumlb.testing.BitFlips;
import io.quorumlb.text.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose configured certificate and CA certificate have expired. Its clients have another CA of the same name. */
class CertificateInstallerTest {
    private static final Validity PAST = Validity.ofDays(Instant.parse("2020-01-01T00:00:00Z"), 365);
    private static final Subject N1 = Subject.of("n1", CertificateUse.NODE, List.of());

    @TempDir
    private Path directory;

    private final KeyPair key = CertificateAuthority.newKey();
    private final CertificateAuthority expiredCa = newCa(PAST);
    private final CertificateAuthority ca = expiredCa.renewed(Validity.UNLIMITED);
    private final CertificateAuthority clientCa = newCa(Validity.UNLIMITED);
    private final String configured = issue(N1, PAST);
    private final String renewed = issue(N1, Validity.UNLIMITED);

    private static CertificateAuthority newCa(Validity period) {
        return CertificateAuthority.createSelfSigned(CertificateAuthority.newKey(), new X500Principal("CN=ca"), period);
    }

    private static String pem(X509Certificate certificate) {
        return Pem.text(List.of(certificate));
    }

    private String issue(Subject subject, Validity period) {
        return pem(ca.issue(subject, key.getPublic(), period));
    }

    @BeforeEach
    void configure() throws IOException {
        Files.writeString(directory.resolve("node.crt"), configured);
        Files.writeString(directory.resolve("node.key"), Pem.text(key.getPrivate()));
        Files.writeString(directory.resolve("peers.crt"), pem(expiredCa.certificate()));
        Files.writeString(directory.resolve("clients.crt"), pem(clientCa.certificate()));
    }

    private IdentityFiles load(String certificate, String trusted) throws IOException {
        var files = new IdentityFiles.Locations(
                directory.resolve(certificate), directory.resolve("node.key"), directory.resolve(trusted), "ca");
        return new IdentityFiles(files, _ -> {}, Instant::now, RenewalStore.in(directory));
    }

    private CertificateInstaller start() throws IOException {
        return new CertificateInstaller(
                Optional.of(load("node.crt", "peers.crt")), Optional.of(load("node.crt", "clients.crt")));
    }

    private static void assertInstalls(CertificateInstaller node, String... chains) {
        assertEquals(
                NodeCertificates.newBuilder().addAllChains(List.of(chains)).build(), node.install(List.of(chains)));
    }

    private void assertStartsWith(String chain) throws IOException {
        assertEquals(List.of(chain), start().install(List.of()).getChainsList());
    }

    private void assertRejected(String reason, String... chains) throws IOException {
        NodeCertificates result = start().install(List.of(chains));
        assertTrue(result.getError().contains(reason), result::getError);
        assertEquals(List.of(configured), result.getChainsList());
        assertStartsWith(configured);
    }

    @Test
    void latestRenewalServesBothPortsAndSurvivesARestart() throws IOException {
        for (String chain : List.of(renewed, renewed, issue(N1, Validity.ofDays(Instant.now(), 30)))) {
            assertInstalls(start(), chain);
            assertStartsWith(chain);
        }
    }

    @Test
    void separateApiCertificateIsRenewedSeparately() throws IOException {
        Subject api = Subject.of("n1", CertificateUse.NODE, List.of("lb.example.org"));
        Files.writeString(directory.resolve("api.crt"), issue(api, PAST));
        var node = new CertificateInstaller(
                Optional.of(load("node.crt", "peers.crt")), Optional.of(load("api.crt", "peers.crt")));
        assertInstalls(node, renewed, issue(api, Validity.UNLIMITED));
        assertStartsWith(renewed);
    }

    @Test
    void renewalOutlastsAChangeOfTheCasButNotOfTheCertificate() throws IOException {
        IdentityFiles files = load("node.crt", "peers.crt");
        var node = new CertificateInstaller(Optional.of(files), Optional.empty());
        assertInstalls(node, renewed);
        Files.writeString(directory.resolve("peers.crt"), pem(ca.certificate()));
        assertTrue(files.poll());
        assertEquals(renewed, pem(files.current().certificate()));

        String manual = issue(N1, Validity.ofDays(Instant.now(), 2));
        Files.writeString(directory.resolve("node.crt"), manual);
        assertTrue(files.poll());
        assertEquals(manual, pem(files.current().certificate()));
        assertStartsWith(manual);
        assertInstalls(node, renewed);
        assertStartsWith(renewed);
    }

    @Test
    void otherKeyOrIdentityIsRejected() throws IOException {
        assertRejected("differ", pem(ca.issue(N1, CertificateAuthority.newKey().getPublic(), Validity.UNLIMITED)));
        assertRejected("differ", issue(new Subject("n2", CertificateUse.NODE, N1.hosts(), ""), Validity.UNLIMITED));
        assertRejected(
                "differ", issue(Subject.of("n1", CertificateUse.NODE, List.of("192.0.2.9")), Validity.UNLIMITED));
    }

    @Test
    void untrustedExpiredAndFutureCertificatesAreRejected() throws IOException {
        assertRejected(
                "not trusted",
                pem(clientCa.issue(N1, key.getPublic(), Validity.UNLIMITED)) + pem(clientCa.certificate()));
        assertRejected("not trusted", issue(N1, PAST));
        assertRejected("not trusted", issue(N1, Validity.ofDays(Instant.now().plus(Duration.ofDays(9)), 1)));
    }

    @Test
    void malformedAndOversizedRequestsAreRejected() throws IOException {
        assertRejected("no readable PEM", "");
        assertRejected("9 certificates, expected at most 8", renewed.repeat(9));
        assertRejected("expected at most 16384", renewed.repeat(99));
        assertRejected("3 chains, expected at most 2", renewed, renewed, renewed);
    }

    @Test
    void renewalThatCannotBeStoredIsNotUsed() throws IOException {
        Files.createFile(directory.resolve("certificates"));
        assertRejected("cannot store", renewed);
    }

    @Test
    void damagedRenewalFallsBackToTheConfiguredCertificate() throws IOException {
        for (String damage : List.of("", pem(ca.certificate()))) {
            assertInstalls(start(), renewed);
            try (Stream<Path> stored = Files.list(directory.resolve("certificates"))) {
                Files.writeString(stored.findFirst().orElseThrow(), damage);
            }
            assertStartsWith(configured);
        }
    }

    @Test
    void renewalWithAFlippedBitInItsSignatureIsIgnored() throws Exception {
        assertInstalls(start(), renewed);
        try (Stream<Path> files = Files.list(directory.resolve("certificates"))) {
            Path file = files.findFirst().orElseThrow();
            byte[] stored = Files.readAllBytes(file);
            assertEquals(renewed, Pem.text(Pem.certificates(stored)), "earlier releases parse the whole file");
            int offset = renewed.indexOf("-----END") - 10;
            for (int bit = 0; bit < 2 * Byte.SIZE; bit++) {
                Files.write(file, BitFlips.flipped(stored, offset * Byte.SIZE + bit));
                assertStartsWith(configured);
            }
        }
    }
}
