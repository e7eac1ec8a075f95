package io.quorumlb.storm.run.external;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorumlb.proto.v1.CreateWebhookRequest;
import io.quorumlb.proto.v1.CreateWebhookResponse;
import io.quorumlb.proto.v1.TestWebhookRequest;
import io.quorumlb.proto.v1.TestWebhookResponse;
import io.quorumlb.proto.v1.WebhookSettings;
import io.quorumlb.storm.history.WebhookReceived;
import io.quorumlb.storm.run.api.ApiClient;
import io.quorumlb.storm.run.plan.Dice;
import io.quorumlb.storm.run.plan.Service;
import io.quorumlb.storm.run.record.Poll;
import io.quorumlb.storm.run.record.Recorder;
import io.quorumlb.storm.run.record.Signal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Receives and records all webhook events of the cluster. It rejects some requests, so that retries meet the faults. */
public final class WebhookReceiver {
    private static final String NAME = Service.PREFIX + "receiver";
    private static final byte[] SECRET = "the signing key of the storm's webhook".getBytes(UTF_8);
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final Recorder recorder;
    private final Dice dice;
    private volatile boolean complete;

    public WebhookReceiver(Recorder recorder, long seed) {
        this.recorder = recorder;
        this.dice = new Dice(seed, "webhook receiver");
    }

    /**
     * Creates the webhook and serves until the signal. A test event then marks the end of the queue.
     *
     * @throws IllegalStateException if that event does not arrive
     */
    public void run(InetAddress host, ApiClient api, Signal stop) {
        HttpServer server;
        try {
            server = HttpServer.create(new InetSocketAddress(host, 0), 0, "/", this::receive);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start the webhook receiver on " + host, e);
        }
        server.start();
        try {
            WebhookSettings.Builder settings = WebhookSettings.newBuilder()
                    .setUrl("http://%s:%s/"
                            .formatted(
                                    host.getHostAddress(), server.getAddress().getPort()))
                    .addSecrets("whsec_" + Base64.getEncoder().encodeToString(SECRET));
            var _ = api.require(
                    CreateWebhookRequest.newBuilder()
                            .setName(NAME)
                            .setSettings(settings)
                            .build(),
                    CreateWebhookResponse.class);
            var _ = stop.await(Duration.ofDays(1));
            var _ = api.require(TestWebhookRequest.newBuilder().setName(NAME).build(), TestWebhookResponse.class);
            Poll.require(
                    "the webhook is behind",
                    Duration.ofMinutes(2),
                    () -> complete ? Optional.empty() : Optional.of("its last event has not arrived"));
        } finally {
            server.stop(0);
        }
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            JsonNode data = JSON.readTree(body).path("data");
            List<JsonNode> events = data.path("events").valueStream().toList();
            boolean accepted = dice.percent(80);
            recorder.write(new WebhookReceived(
                    recorder.now(),
                    data.path("message").asLong(),
                    events.stream()
                            .map(event -> event.path("sequence").asLong())
                            .toList(),
                    body,
                    isSigned(exchange.getRequestHeaders(), body),
                    accepted));
            exchange.sendResponseHeaders(accepted ? 204 : 503, -1);
            if (accepted
                    && events.stream()
                            .anyMatch(event -> event.path("type").asString().equals("webhook.test"))) {
                complete = true;
            }
        }
    }

    private static boolean isSigned(Headers headers, String body) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(SECRET, mac.getAlgorithm()));
            String content = headers.getFirst("webhook-id") + "." + headers.getFirst("webhook-timestamp") + "." + body;
            String expected = "v1," + Base64.getEncoder().encodeToString(mac.doFinal(content.getBytes(UTF_8)));
            return expected.equals(headers.getFirst("webhook-signature"));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK lacks HmacSHA256", e);
        }
    }
}
