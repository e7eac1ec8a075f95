package io.quorumlb.node.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.ListSegmentsRequest;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS on the HTTP port: accepted and rejected clients, and certificate renewal. */
@Tag("slow")
class TlsPortTest {
    @TempDir
    private Path directory;

    private NodeWithRoles site;

    @BeforeEach
    void start() throws IOException, GeneralSecurityException {
        site = new NodeWithRoles(directory);
    }

    @AfterEach
    void stop() {
        site.close();
    }

    @Test
    void plainTextRequestGetsAHintToUseTls() throws Exception {
        HttpRequest plain = HttpRequest.newBuilder(
                        URI.create(site.call("ListSegments").toString().replace("https", "http")))
                .POST(BodyPublishers.noBody())
                .build();
        HttpResponse<String> answer = site.client.send(plain, HttpResponse.BodyHandlers.ofString());
        assertEquals(426, answer.statusCode());
        assertEquals("this port requires TLS: use https://\n", answer.body());
    }

    @Test
    void bothPortsPreferChaCha20AndAcceptAes() throws Exception {
        for (int port : new int[] {site.node.apiPort(), site.node.jsonPort()}) {
            assertEquals(
                    "TLS_CHACHA20_POLY1305_SHA256",
                    negotiate(port, "TLS_AES_128_GCM_SHA256", "TLS_CHACHA20_POLY1305_SHA256"));
            assertEquals("TLS_AES_128_GCM_SHA256", negotiate(port, "TLS_AES_128_GCM_SHA256"));
        }
    }

    private String negotiate(int port, String... suites) throws Exception {
        try (var socket = (SSLSocket) site.trusting().getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setEnabledCipherSuites(suites);
            return socket.getSession().getCipherSuite();
        }
    }

    @Test
    void stalledHandshakeIsClosed() throws IOException {
        try (Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), site.node.jsonPort())) {
            socket.setSoTimeout((int) Await.HANG.toMillis());
            // The head of a record that never comes.
            socket.getOutputStream().write(new byte[] {0x16, 3, 1, 2, 0});
            // An alert at the most, and then the end.
            assertTrue(socket.getInputStream().readAllBytes().length < 100);
        } catch (SocketException _) {
            // A reset ends it as well; a read that has to wait too long is another error.
        }
    }

    @Test
    void certificateRenewalFailsNoCall() throws Exception {
        int calls = 0;
        var anna = site.as("admin").withDeadlineAfter(60, TimeUnit.SECONDS);
        String before = shown();
        site.install("two");
        String now = before;
        long end = System.nanoTime() + Await.HANG.toNanos();
        while (now.equals(before) && System.nanoTime() < end) {
            anna.listSegments(ListSegmentsRequest.getDefaultInstance());
            assertEquals(
                    200,
                    site.post("ListSegments", "", "Authorization", "Bearer " + NodeWithRoles.TOKEN)
                            .statusCode());
            site.node.api(site.anonymous(), NodeWithRoles.TOKEN).listSegments(ListSegmentsRequest.getDefaultInstance());
            calls++;
            now = shown();
        }
        assertEquals("CN=n1", before);
        assertEquals("CN=n1,O=renewed", now);
        anna.listSegments(ListSegmentsRequest.getDefaultInstance());
        assertTrue(calls > 0);
    }

    /** Returns the subject that a new connection to the JSON port is shown. */
    private String shown() throws Exception {
        try (HttpClient fresh =
                HttpClient.newBuilder().sslContext(site.trusting()).build()) {
            SSLSession session = fresh.send(
                            HttpRequest.newBuilder(site.call("ListSegments"))
                                    .header("Authorization", "Bearer " + NodeWithRoles.TOKEN)
                                    .POST(BodyPublishers.noBody())
                                    .build(),
                            HttpResponse.BodyHandlers.discarding())
                    .sslSession()
                    .orElseThrow();
            return ((X509Certificate) session.getPeerCertificates()[0])
                    .getSubjectX500Principal()
                    .getName();
        }
    }
}
