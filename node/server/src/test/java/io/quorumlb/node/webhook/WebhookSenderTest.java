package io.quorumlb.node.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.quorumlb.consensus.monitor.CaCertificates;
import io.quorumlb.consensus.webhook.DeliveryResult;
import io.quorumlb.consensus.webhook.TestWebhooks;
import io.quorumlb.consensus.webhook.Webhook;
import io.quorumlb.consensus.webhook.WebhookEvent;
import io.quorumlb.consensus.webhook.WebhookEventType;
import io.quorumlb.consensus.webhook.WebhookMessage;
import io.quorumlb.consensus.webhook.WebhookSecret;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.testing.Repository;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

class WebhookSenderTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final WebhookEvent EVENT = new WebhookEvent(
            WebhookEventType.MEMBER_DOWN,
            Optional.of(WebhookEventType.MEMBER_UP),
            "be1",
            "web",
            "10.20.0.2:80",
            "connection refused",
            1_800_000_000_250L);

    private static Webhook webhook(String url, int port) {
        return TestWebhooks.webhook("ops", url.replace("PORT", String.valueOf(port)))
                .withTimeout(Duration.ofSeconds(60));
    }

    private static DeliveryResult send(Webhook webhook) {
        return new WebhookSender((_, _) -> List.of(LOOPBACK))
                .send(new NodeEffect.SendWebhook(
                        "prod",
                        webhook,
                        0x9f2c41d07be35a68L,
                        0,
                        new WebhookMessage(7, 42, 0, List.of(EVENT), EVENT.atMillis())))
                .result();
    }

    private static String documented(String language) throws IOException {
        String page = Files.readString(Repository.path("docs/operations/webhooks.md"));
        int start = page.indexOf('\n', page.indexOf("```" + language));
        return page.substring(start, page.indexOf("```", start));
    }

    @Test
    void signsTheTestVectorOfStandardWebhooks() {
        assertEquals(
                "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=",
                WebhookRequest.sign(
                        new WebhookSecret("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"),
                        "msg_p5jXN8AQM9LWM0D4loKWxJek",
                        Instant.ofEpochSecond(1614265330),
                        "{\"test\": 2432232314}"));
    }

    @Test
    void sendsTheDocumentedPayloadWithCredentialsAndBothSignatures() throws Exception {
        var secrets = List.of(new WebhookSecret(TestWebhooks.SECRET), new WebhookSecret("whsec_" + "A".repeat(32)));
        try (var receiver = LoopbackReceiver.plain()) {
            assertEquals(
                    DeliveryResult.of(204),
                    send(webhook("http://me:a%40b+c@127.0.0.1:PORT/in?t=1", receiver.port())
                            .withSecrets(secrets)));

            var request = receiver.next();
            assertEquals("/in?t=1", request.target());
            assertEquals(new JsonMapper().readTree(documented("json")).toString(), request.body());
            assertEquals("Basic bWU6YUBiK2M=", request.headers().getFirst("Authorization"));
            String id = "msg_9f2c41d07be35a68_7";
            assertEquals(id, request.headers().getFirst("webhook-id"));
            var time = Instant.ofEpochSecond(Long.parseLong(request.headers().getFirst("webhook-timestamp")));
            assertEquals(
                    secrets.stream()
                            .map(secret -> WebhookRequest.sign(secret, id, time, request.body()))
                            .collect(Collectors.joining(" ")),
                    request.headers().getFirst("webhook-signature"));
        }
    }

    @Test
    void sendsNothingUntilEveryOmittedSecretIsSetAgain() throws IOException {
        try (var receiver = LoopbackReceiver.plain()) {
            Webhook original = webhook("http://127.0.0.1:PORT/token", receiver.port());
            Webhook restored = original.withoutSecrets();
            for (Webhook webhook :
                    List.of(restored, restored.withUrl(original.url()), restored.withSecrets(original.secrets()))) {
                assertTrue(send(webhook).error().contains("was omitted from the backup"));
            }
            assertEquals(0, receiver.waiting());
        }
    }

    @Test
    void followsNoRedirect() throws IOException {
        try (var receiver = LoopbackReceiver.plain()) {
            receiver.status = 307;
            assertEquals(DeliveryResult.of(307), send(webhook("http://127.0.0.1:PORT", receiver.port())));
            assertEquals(1, receiver.waiting());
        }
    }

    @Test
    void verifiesTheCaAndTheName() throws Exception {
        X509Bundle ca = new CertificateBuilder()
                .subject("CN=ca")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        X509Bundle own = new CertificateBuilder()
                .subject("CN=receiver")
                .addSanDnsName("ops.test")
                .buildIssuedBy(ca);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.toKeyManagerFactory().getKeyManagers(), null, null);
        var trusted = Optional.of(new CaCertificates(ca.getCertificatePEM()));
        try (var receiver = LoopbackReceiver.tls(context)) {
            Webhook webhook = webhook("https://ops.test:PORT", receiver.port());
            assertEquals(
                    "TLS: the certificate is from an unknown CA; set it with --receiver-ca",
                    send(webhook).error());
            String error = send(webhook("https://other.test:PORT", receiver.port())
                            .withCa(trusted))
                    .error();
            assertTrue(error.startsWith("TLS: ") && error.contains("other.test"), error);
            assertEquals(0, receiver.waiting());
            assertEquals(DeliveryResult.of(204), send(webhook.withCa(trusted)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void aSilentReceiverTimesOut(String scheme) throws IOException {
        try (var silent = new ServerSocket(0, 1, LOOPBACK)) {
            assertEquals(
                    DeliveryResult.failed("no response within 500 ms"),
                    send(webhook(scheme + "://127.0.0.1:PORT", silent.getLocalPort())
                            .withTimeout(Duration.ofMillis(500))));
        }
    }

    private static WebhookResponse read(String response) throws IOException {
        return WebhookResponse.read(new ByteArrayInputStream(response.getBytes(StandardCharsets.UTF_8)), Instant.EPOCH);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"120|120", "Thu, 01 Jan 1970 00:01:00 GMT|60", "-1|0", "99999999999999999999|0"})
    void skipsInterimResponsesAndReadsRetryAfter(String value, int seconds) throws IOException {
        assertEquals(
                new WebhookResponse(429, Duration.ofSeconds(seconds)),
                read("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 429\r\nRETRY-After: " + value + "\r\n\r\n"));
    }

    @ParameterizedTest
    @CsvSource({
        "'', closed without a complete HTTP response",
        "'HTTP/1.1 200 OK\r\nX: hunter2\r\n', closed without a complete HTTP response",
        "'POST /hunter2 HTTP/1.1\r\n\r\n', the response is not HTTP/1"
    })
    void rejectsMalformedResponsesWithoutQuotingThem(String response, String message) {
        assertEquals(
                message, assertThrows(IOException.class, () -> read(response)).getMessage());
    }

    @Test
    void limitsAllHeadsTogetherButNotTheBody() throws IOException {
        String start = "HTTP/1.1 100\r\n\r\nHTTP/1.1 200\r\nX: ";
        String largest = start + "x".repeat(32 * 1024 - start.length() - 4);
        assertEquals(200, read(largest + "\r\n\r\nbody").status());
        assertEquals(
                "the response headers exceed 32 KiB",
                assertThrows(IOException.class, () -> read(largest + "x\r\n\r\n"))
                        .getMessage());
    }
}
