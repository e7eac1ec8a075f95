package io.quorumlb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS and tokens, against an HTTPS server that records each caller; {@code lbnode dev} has no TLS. */
class CredentialsTest {
    private final X509Bundle ca = new CertificateBuilder()
            .subject("CN=ca")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    private final HttpsServer server =
            HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final List<String> callers = new CopyOnWriteArrayList<>();
    private final Path directory;
    private int writes;

    CredentialsTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        X509Bundle node = new CertificateBuilder()
                .subject("CN=n1")
                .addSanIpAddress("127.0.0.1")
                .buildIssuedBy(ca);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                node.toKeyManagerFactory().getKeyManagers(),
                ca.toTrustManagerFactory().getTrustManagers(),
                null);
        server.setHttpsConfigurator(new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                var ssl = context.getDefaultSSLParameters();
                ssl.setNeedClientAuth(true);
                parameters.setSSLParameters(ssl);
            }
        });
        server.createContext("/", exchange -> {
            try (exchange) {
                var _ = exchange.getRequestBody().readAllBytes();
                callers.add(((HttpsExchange) exchange).getSSLSession().getPeerPrincipal() + " "
                        + exchange.getRequestHeaders().getFirst("Authorization"));
                exchange.getResponseHeaders().add("Content-Type", "application/x-protobuf");
                exchange.getResponseHeaders().add("Connection", "close");
                exchange.sendResponseHeaders(200, 0);
            }
        });
        server.start();
        write("ca.crt", ca.getCertificatePEM());
        issue("first");
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void write(String name, String content) throws Exception {
        writes++;
        Files.setLastModifiedTime(
                Files.writeString(directory.resolve(name), content), FileTime.fromMillis(1000L * writes));
    }

    private void issue(String name) throws Exception {
        X509Bundle client = new CertificateBuilder().subject("CN=" + name).buildIssuedBy(ca);
        write("client.crt", client.getCertificatePEM());
        write("client.key", client.getPrivateKeyPEM());
        write("token", name + "-token\n");
    }

    private ClientBuilder builder() {
        return QuorumlbClient.builder()
                .endpoints("127.0.0.1:" + server.getAddress().getPort())
                .timeout(TestCluster.TIMEOUT)
                .caCertificates(directory.resolve("ca.crt"))
                .clientCertificate(directory.resolve("client.crt"), directory.resolve("client.key"))
                .tokenFile(directory.resolve("token"));
    }

    @Test
    void rotatedFilesAreUsedAndHalfWrittenOnesAreIgnored() throws Exception {
        try (QuorumlbClient client = builder().build()) {
            var _ = client.watch();
            write("client.crt", "");
            var _ = client.watch();
            issue("second");
            var _ = client.watch();
        }
        assertEquals(
                List.of("CN=first Bearer first-token", "CN=first Bearer first-token", "CN=second Bearer second-token"),
                callers);
    }

    @Test
    void nodeWithAnotherNameGetsNoRequestAndIsNotRetried() {
        try (QuorumlbClient client = builder().serverName("n2.example.org").build()) {
            var failure = assertThrows(UnavailableException.class, client::watch);
            assertEquals(
                    EndpointFailure.Kind.WRONG_SERVER_NAME,
                    failure.failures().getFirst().kind());
        }
        assertEquals(List.of(), callers);
    }

    @Test
    void unusableFilesFailTheBuildWithoutQuotingThem() throws Exception {
        write("client.key", "secret");
        var key = assertThrows(CredentialsException.class, builder()::build);
        assertEquals(CredentialsException.Kind.KEY, key.kind());

        write("token", "secret\r\nInjected: header");
        var token = assertThrows(CredentialsException.class, builder()::build);
        assertEquals(CredentialsException.Kind.TOKEN, token.kind());
        assertFalse((key.getMessage() + token.getMessage()).contains("secret"));
    }

    @Test
    void tokenRequiresTls() {
        var builder = QuorumlbClient.builder()
                .endpoints("127.0.0.1:" + server.getAddress().getPort())
                .token("secret");
        assertThrows(IllegalArgumentException.class, builder::build);
    }
}
