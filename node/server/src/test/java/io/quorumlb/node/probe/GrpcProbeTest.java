package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.BindableService;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.monitor.CaCertificates;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.consensus.monitor.ProbeTls.Trust;
import io.quorumlb.node.core.health.state.ProbeResult;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Probes against gRPC's own server and health service. */
class GrpcProbeTest {
    private static Server server(ServerCredentials credentials, BindableService service) throws Exception {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
                .addService(service)
                .build()
                .start();
    }

    private static BindableService health() {
        var health = new HealthStatusManager();
        health.setStatus("shop.Cart", ServingStatus.SERVING);
        health.setStatus("shop.Stock", ServingStatus.NOT_SERVING);
        return health.getHealthService();
    }

    private static void prints(Server server, MonitorCheck check, boolean up, String pattern) {
        ProbeResult result = LocalProbes.probe(check, server.getPort());
        assertEquals(up, result.success(), result.detail());
        assertTrue(result.detail().matches(pattern), result.detail());
    }

    @ParameterizedTest
    @CsvSource({
        "'', true, SERVING in \\d+ ms",
        "shop.Cart, true, SERVING in \\d+ ms",
        "shop.Stock, false, NOT_SERVING in \\d+ ms",
        "shop.Till, false, unknown service 'shop\\.Till' \\(NOT_FOUND\\)"
    })
    void theHealthServiceDecides(String service, boolean up, String pattern) throws Exception {
        Server server = server(InsecureServerCredentials.create(), health());
        try {
            prints(server, new MonitorCheck.Grpc(service, Optional.empty()), up, pattern);
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void aServerWithoutTheServiceFails() throws Exception {
        Server server = server(InsecureServerCredentials.create(), ProtoReflectionServiceV1.newInstance());
        try {
            prints(server, new MonitorCheck.Grpc("", Optional.empty()), false, "no health service \\(UNIMPLEMENTED\\)");
            prints(server, TestObjects.http("/"), false, "4\\d\\d in \\d+ ms");
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void overTlsTheCertificateCounts() throws Exception {
        X509Bundle certificate = new CertificateBuilder()
                .ecp256()
                .subject("CN=cart")
                .addSanDnsName("cart.example.com")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Server server = server(
                TlsServerCredentials.create(certificate.toTempCertChainPem(), certificate.toTempPrivateKeyPem()),
                health());
        try {
            var trust = new Trust.CustomCa(new CaCertificates(certificate.getCertificatePEM()));
            prints(server, grpc(new ProbeTls(trust, "cart.example.com")), true, "SERVING in \\d+ ms");
            prints(
                    server,
                    grpc(new ProbeTls(trust, "till.example.com")),
                    false,
                    "certificate is for cart.example.com, not for till.example.com");
            prints(server, grpc(new ProbeTls(new Trust.AnyCertificate(), "")), true, "SERVING in \\d+ ms");
            prints(server, new MonitorCheck.Grpc("", Optional.empty()), false, ".*(TLS|closed).*");
        } finally {
            server.shutdownNow();
        }
    }

    private static MonitorCheck grpc(ProbeTls tls) {
        return new MonitorCheck.Grpc("", Optional.of(tls));
    }

    @Test
    void aServerOfHttp1IsNamed() throws Exception {
        try (LoopbackServer server = LoopbackServer.answeringAtOnce("HTTP/1.1 400 Bad Request\r\n\r\n")) {
            assertEquals(
                    new ProbeResult(false, "responds with HTTP/1, not gRPC"),
                    LocalProbes.probe(new MonitorCheck.Grpc("", Optional.empty()), server.port()));
        }
    }
}
