package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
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
import io.quorumlb.consensus.monitor.StatusCodes;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** TLS probes against the JDK's HTTPS server, with valid and invalid certificates. */
@Tag("slow")
class TlsProbeTest {
    private final Instant now = Instant.now();
    private final X509Bundle known = authority("Example Authority");

    /** A member that answers with the host that it was asked for. */
    private record Member(HttpsServer server) implements AutoCloseable {
        static Member with(X509Bundle certificate) throws Exception {
            HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(certificate.toKeyManagerFactory().getKeyManagers(), null, null);
            server.setHttpsConfigurator(new HttpsConfigurator(context));
            server.createContext("/", exchange -> {
                byte[] body = exchange.getRequestHeaders().getFirst("Host").getBytes(StandardCharsets.US_ASCII);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
                exchange.close();
            });
            server.start();
            return new Member(server);
        }

        int port() {
            return server.getAddress().getPort();
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }

    private X509Bundle authority(String name) {
        try {
            return new CertificateBuilder()
                    .ecp256()
                    .subject("CN=" + name)
                    .setIsCertificateAuthority(true)
                    .notBefore(now.minus(Duration.ofDays(400)))
                    .notAfter(now.plus(Duration.ofDays(400)))
                    .buildSelfSigned();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private CertificateBuilder certificate(int fromDays, int toDays) {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=web")
                .addSanDnsName("web.example.com")
                .addSanDnsName("shop.example.com")
                .notBefore(now.plus(Duration.ofDays(fromDays)))
                .notAfter(now.plus(Duration.ofDays(toDays)));
    }

    private static ProbeTls trusting(X509Bundle authority, String name) {
        return new ProbeTls(new Trust.CustomCa(new CaCertificates(authority.getCertificatePEM())), name);
    }

    private static MonitorCheck https(ProbeTls tls, String body) {
        return new MonitorCheck.Http(
                new HttpProbeRequest(HttpMethod.GET, "/", HttpHeaders.NONE),
                new ExpectedHttpResponse(StatusCodes.SUCCESS, body),
                Optional.of(tls));
    }

    @ParameterizedTest
    @CsvSource({"web.example.com", "WEB.example.com", "shop.example.com"})
    void aGoodCertificatePassesAndItsNameIsTheHost(String name) throws Exception {
        try (Member member = Member.with(certificate(-1, 1).buildIssuedBy(known))) {
            ProbeTls tls = trusting(known, name);
            ProbeResult result = LocalProbes.probe(https(tls, tls.name() + ":" + member.port()), member.port());
            assertTrue(result.success() && result.detail().startsWith("200 in "), result.detail());
        }
    }

    @Test
    void aHandshakeAloneIsEnoughForItsKind() throws Exception {
        try (Member member = Member.with(certificate(-1, 1).buildIssuedBy(known))) {
            ProbeResult result = LocalProbes.probe(new MonitorCheck.Tls(trusting(known, "")), member.port());
            assertTrue(result.success(), result.detail());
            assertTrue(result.detail().matches("TLSv1\\.3 in \\d+ ms"), result.detail());
        }
    }

    private static void refusedButBy(ProbeTls requested, X509Bundle certificate, String words) throws Exception {
        try (Member member = Member.with(certificate)) {
            assertEquals(
                    new ProbeResult(false, words), LocalProbes.probe(new MonitorCheck.Tls(requested), member.port()));
            assertEquals(new ProbeResult(false, words), LocalProbes.probe(https(requested, ""), member.port()));
            var anyone = new ProbeTls(new Trust.AnyCertificate(), requested.name());
            assertTrue(LocalProbes.probe(https(anyone, ""), member.port()).success());
        }
    }

    @Test
    void certificateErrorIsExplained() throws Exception {
        ProbeTls requested = trusting(known, "web.example.com");
        String day = now.minus(Duration.ofDays(1)).toString().substring(0, 10);
        refusedButBy(requested, certificate(-9, -1).buildIssuedBy(known), "certificate expired on " + day);
        String tomorrow = now.plus(Duration.ofDays(1)).toString().substring(0, 10);
        refusedButBy(requested, certificate(1, 9).buildIssuedBy(known), "certificate is not valid before " + tomorrow);
        refusedButBy(
                trusting(known, "db.example.com"),
                certificate(-1, 1).buildIssuedBy(known),
                "certificate is for web.example.com, shop.example.com, not for db.example.com");
        refusedButBy(
                requested,
                certificate(-1, 1).buildIssuedBy(authority("Stranger")),
                "certificate is issued by an untrusted CA: CN=Stranger");
        refusedButBy(
                requested,
                certificate(-1, 1).setIsCertificateAuthority(true).buildSelfSigned(),
                "certificate is self-signed, not issued by a trusted CA");
        refusedButBy(
                new ProbeTls(new Trust.SystemCas(), ""),
                certificate(-1, 1).buildIssuedBy(known),
                "certificate is issued by an untrusted CA: CN=Example Authority");
    }

    @Test
    void anAnswerInPlainTextIsNamed() throws Exception {
        try (LoopbackServer server = LoopbackServer.answeringAtOnce("HTTP/1.1 400 Bad Request\r\n\r\n")) {
            assertEquals(
                    new ProbeResult(false, "responds in plain text, not TLS"),
                    LocalProbes.probe(https(trusting(known, ""), ""), server.port()));
        }
    }

    @Test
    void aSilentServerEndsAtTheDeadline() throws Exception {
        try (LoopbackServer server = LoopbackServer.silent()) {
            var target = LocalProbes.target(
                    new MonitorCheck.Tls(trusting(known, "")), server.port(), Duration.ofMillis(800));
            assertEquals(
                    new ProbeAttempt.Sent<>(ProbeResult.timeout("no response within 800 ms", true)),
                    new Prober().probe(target));
        }
    }

    @Test
    void unreadableCaIsALocalError() throws Exception {
        var authority = new CaCertificates("-----BEGIN CERTIFICATE-----MAAA-----END CERTIFICATE-----");
        try (LoopbackServer server = LoopbackServer.silent()) {
            var check = new MonitorCheck.Tls(new ProbeTls(new Trust.CustomCa(authority), ""));
            ProbeAttempt<ProbeResult> attempt =
                    new Prober().probe(LocalProbes.target(check, server.port(), Duration.ofSeconds(20)));
            assertTrue(
                    attempt.toString().startsWith("NotSent[error=cannot read the monitor's trusted CAs"),
                    attempt::toString);
        }
    }
}
