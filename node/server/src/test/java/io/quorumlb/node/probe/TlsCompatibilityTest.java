package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.quorumlb.consensus.monitor.CaCertificates;
import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.consensus.monitor.ProbeTls.Trust;
import io.quorumlb.node.core.health.state.ProbeResult;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares probes over TLS with curl, against OpenSSL's server. */
@Tag("slow")
class TlsCompatibilityTest {
    private static final String NAME = "web.example.test";

    private static X509Bundle ca;
    private static String caFile = "";

    @BeforeAll
    static void createCa() throws Exception {
        ca = new CertificateBuilder()
                .ecp256()
                .subject("CN=Test CA")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        caFile = ca.toTempCertChainPem().getPath();
    }

    private static CertificateBuilder certificate(String name) {
        // The builder's own method rejects underscores. This is DER for a sequence of one dNSName.
        byte[] names = ByteBuffer.allocate(4 + name.length())
                .put(new byte[] {0x30, (byte) (2 + name.length()), (byte) 0x82, (byte) name.length()})
                .put(name.getBytes(StandardCharsets.US_ASCII))
                .array();
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=server")
                .addExtensionOctetString("2.5.29.17", false, names);
    }

    private static ProbeTls trusting(X509Bundle authority, String name) {
        return new ProbeTls(new Trust.CustomCa(new CaCertificates(authority.getCertificatePEM())), name);
    }

    private static MonitorCheck https(ProbeTls tls) {
        return new MonitorCheck.Http(
                new HttpProbeRequest(HttpMethod.GET, "/", HttpHeaders.NONE),
                ExpectedHttpResponse.SUCCESS,
                Optional.of(tls));
    }

    private static void assertSameAsCurl(OpensslServer server, String name, boolean up) throws Exception {
        Curl curl = Curl.https(name, server.port(), caFile);
        assertEquals(up, curl.success(), curl.output());
        for (MonitorCheck check : List.of(https(trusting(ca, name)), new MonitorCheck.Tls(trusting(ca, name)))) {
            ProbeResult result = LocalProbes.probe(check, server.port());
            assertEquals(up, result.success(), result.detail());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "app_1.example.test, app_1.example.test, true",
        "app_1.example.test, *.example.test, true",
        "app.my_zone.test, *.my_zone.test, true",
        "xn--a.example.test, xn--a.example.test, true",
        "app.example.test, APP.Example.Test, true",
        "app_1.example.test, app_2.example.test, false",
        "a.app_1.example.test, *.example.test, false",
        "example.test, *.example.test, false",
        "app.example.test, app.*.test, false",
        "app, *, false"
    })
    void namesMatchAsInCurl(String name, String certified, boolean up) throws Exception {
        try (var server = new OpensslServer(certificate(certified).buildIssuedBy(ca), List.of())) {
            assertSameAsCurl(server, name, up);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void commonNameCountsOnlyWithoutDnsNames(boolean withDnsName) throws Exception {
        var builder = new CertificateBuilder().ecp256().subject("CN=app_1.example.test,O=Example");
        X509Bundle certificate = (withDnsName ? builder.addSanDnsName(NAME) : builder).buildIssuedBy(ca);
        try (var server = new OpensslServer(certificate, List.of())) {
            assertSameAsCurl(server, "app_1.example.test", !withDnsName);
        }
    }

    @Test
    void nameWithUnderscoreIsSentAsSni() throws Exception {
        String name = "app_1.example.test";
        X509Bundle bySni = certificate(name).buildIssuedBy(ca);
        List<String> options = List.of(
                "-servername",
                name,
                "-cert2",
                bySni.toTempCertChainPem().getPath(),
                "-key2",
                bySni.toTempPrivateKeyPem().getPath());
        try (var server = new OpensslServer(certificate(NAME).buildIssuedBy(ca), options)) {
            assertSameAsCurl(server, name, true);
        }
    }

    @Test
    void rsaKeyForEnciphermentOnlyIsAccepted() throws Exception {
        X509Bundle certificate = certificate(NAME)
                .rsa2048()
                // The key usage extension with only the keyEncipherment bit.
                .addExtensionOctetString("2.5.29.15", true, new byte[] {3, 2, 5, 0x20})
                .buildIssuedBy(ca);
        try (var server = new OpensslServer(certificate, List.of())) {
            assertSameAsCurl(server, NAME, true);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-tls1_2", "-tls1_3"})
    void optionalClientCertificateDoesNotMatter(String version) throws Exception {
        try (var server = new OpensslServer(certificate(NAME).buildIssuedBy(ca), List.of(version, "-verify", "1"))) {
            assertSameAsCurl(server, NAME, true);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-tls1_2", "-tls1_3"})
    void requiredClientCertificatePassesOnlyTheTlsCheck(String version) throws Exception {
        try (var server = new OpensslServer(certificate(NAME).buildIssuedBy(ca), List.of(version, "-Verify", "1"))) {
            ProbeResult handshake = LocalProbes.probe(new MonitorCheck.Tls(trusting(ca, NAME)), server.port());
            assertTrue(handshake.success(), handshake.detail());
            assertFalse(
                    LocalProbes.probe(https(trusting(ca, NAME)), server.port()).success());
            assertEquals(
                    new ProbeResult(false, "certificate is for web.example.test, not for other.test"),
                    LocalProbes.probe(new MonitorCheck.Tls(trusting(ca, "other.test")), server.port()));
        }
    }
}
