package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeStep;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Probes of OpenSSL, Netty and Redis servers that require a client certificate. */
@Tag("slow")
class ClientCertificateProbeTest {
    private final Path directory;
    private final Prober prober;
    private final X509Bundle ca;
    private final X509Bundle server;

    ClientCertificateProbeTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        prober = new Prober(directory);
        ca = named("ca").setIsCertificateAuthority(true).buildSelfSigned();
        server = named("server").buildIssuedBy(ca);
        Files.writeString(directory.resolve("ca.crt"), ca.getCertificatePEM());
        install("server", server);
        install("probe", named("probe").buildIssuedBy(ca));
        install("foreign", named("foreign").setIsCertificateAuthority(true).buildSelfSigned());
    }

    private static CertificateBuilder named(String name) {
        return new CertificateBuilder().ecp256().subject("CN=" + name);
    }

    private void install(String name, X509Bundle bundle) throws IOException {
        Files.writeString(directory.resolve(name + ".pem"), bundle.getPrivateKeyPEM() + bundle.getCertificatePEM());
    }

    private static Optional<ProbeTls> as(String name) {
        return Optional.of(new ProbeTls(new ProbeTls.Trust.AnyCertificate(), "", name));
    }

    private static MonitorCheck https(String name) {
        return new MonitorCheck.Http(
                new HttpProbeRequest(HttpMethod.GET, "/", HttpHeaders.NONE), ExpectedHttpResponse.SUCCESS, as(name));
    }

    private String probe(MonitorCheck check, int port) {
        return switch (prober.probe(LocalProbes.target(check, port, Duration.ofSeconds(30)))) {
            case ProbeAttempt.Sent<ProbeResult>(var result) -> result.success() ? "up" : "down";
            case ProbeAttempt.NotSent<ProbeResult>(String error) -> error;
        };
    }

    private OpensslServer openssl(String version) throws IOException {
        return new OpensslServer(
                server, List.of(version, "-Verify", "1", "-verify_return_error", "-CAfile", directory + "/ca.crt"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-tls1_2", "-tls1_3"})
    void httpsPassesOnlyWithATrustedCertificate(String version) throws IOException {
        try (var member = openssl(version)) {
            assertEquals("up", probe(https("probe"), member.port()));
            assertEquals("down", probe(https("foreign"), member.port()));
            assertEquals("down", probe(https(""), member.port()));
        }
    }

    @Test
    void grpcPassesOnlyWithATrustedCertificate() throws Exception {
        var tls = SslContextBuilder.forServer(server.toKeyManagerFactory())
                .trustManager(ca.getCertificate())
                .clientAuth(ClientAuth.REQUIRE);
        try (var member = Http2Server.tls(tls, Http2Server.Alpn.ALERT)) {
            assertEquals("up", probe(new MonitorCheck.Grpc("", as("probe")), member.port()));
            assertEquals("down", probe(new MonitorCheck.Grpc("", as("foreign")), member.port()));
            assertEquals("down", probe(new MonitorCheck.Grpc("", as("")), member.port()));
        }
    }

    @Test
    void dialogueRunsOverMutualTls() throws Exception {
        List<ProbeStep> ping = List.of(ProbeStep.parse("send PING\\r\\n"), ProbeStep.parse("expect +PONG"));
        try (var redis = ServerProcess.start(
                directory,
                "/usr/bin/redis-server --bind 127.0.0.1 --port 0 --tls-port PORT --tls-cert-file server.pem"
                        + " --tls-key-file server.pem --tls-ca-cert-file ca.crt",
                "Ready to accept")) {
            assertEquals("up", probe(new MonitorCheck.Dialogue(ping, as("probe")), redis.port()));
            assertEquals("down", probe(new MonitorCheck.Dialogue(ping, as("foreign")), redis.port()));
        }
    }

    @Test
    void unusableFileIsALocalErrorUntilItIsFixed() throws Exception {
        Instant past = Instant.now().minus(Duration.ofDays(2));
        install(
                "expired",
                named("old").notBefore(past).notAfter(past.plusSeconds(60)).buildIssuedBy(ca));
        Files.writeString(directory.resolve("mixed.pem"), server.getCertificatePEM() + ca.getPrivateKeyPEM());
        try (var member = openssl("-tls1_3")) {
            Map.of("expired", "is not valid now", "mixed", "the key does not match", "absent", "absent.pem: ")
                    .forEach((name, reason) -> {
                        String error = probe(https(name), member.port());
                        assertTrue(error.contains(reason), error);
                    });
            install("absent", server);
            assertEquals("up", probe(https("absent"), member.port()));
        }
    }
}
