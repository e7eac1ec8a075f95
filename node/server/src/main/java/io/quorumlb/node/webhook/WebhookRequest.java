package io.quorumlb.node.webhook;

import io.quorumlb.consensus.webhook.WebhookEvent;
import io.quorumlb.consensus.webhook.WebhookEventType;
import io.quorumlb.consensus.webhook.WebhookMessage;
import io.quorumlb.consensus.webhook.WebhookSecret;
import io.quorumlb.consensus.webhook.WebhookUrl;
import io.quorumlb.node.core.state.NodeEffect;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Builds the signed HTTP request of a delivery attempt, as Standard Webhooks specifies it. */
final class WebhookRequest {
    private static final String HMAC = "HmacSHA256";
    private static final JsonMapper JSON = new JsonMapper();

    private WebhookRequest() {}

    /** Returns the complete request. Only the timestamp and signature headers differ between attempts. */
    static byte[] of(NodeEffect.SendWebhook send, Instant now) {
        WebhookUrl url = send.webhook().url();
        String stream = HexFormat.of().toHexDigits(send.stream());
        String id = "msg_" + stream + "_" + send.message().number();
        String body = body(send, stream);
        List<String> lines = new ArrayList<>(List.of(
                "POST " + url.target() + " HTTP/1.1",
                "Host: " + url.authority(),
                "User-Agent: quorumlb",
                "Connection: close",
                "Content-Type: application/json",
                "Content-Length: " + utf8(body).length,
                "webhook-id: " + id,
                "webhook-timestamp: " + now.getEpochSecond(),
                "webhook-signature: "
                        + send.webhook().secrets().stream()
                                .map(secret -> sign(secret, id, now, body))
                                .collect(Collectors.joining(" "))));
        if (!url.credentials().isEmpty()) {
            lines.add("Authorization: Basic " + basicCredentials(url.credentials()));
        }
        return utf8(String.join("\r\n", lines) + "\r\n\r\n" + body);
    }

    static String sign(WebhookSecret secret, String id, Instant time, String body) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(secret.key(), HMAC));
            return "v1,"
                    + Base64.getEncoder()
                            .encodeToString(mac.doFinal(utf8(id + "." + time.getEpochSecond() + "." + body)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has " + HMAC, e);
        }
    }

    private static String basicCredentials(String encoded) {
        // URLDecoder is for forms, in which a plus sign is a space.
        String pair = URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.ISO_8859_1)
                + (encoded.contains(":") ? "" : ":");
        return Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static String body(NodeEffect.SendWebhook send, String stream) {
        WebhookMessage message = send.message();
        ObjectNode root = JSON.createObjectNode()
                .put("type", "quorumlb.events")
                .put("timestamp", Instant.ofEpochMilli(message.atMillis()).toString());
        var events = root.putObject("data")
                .put("cluster", send.cluster())
                .put("webhook", send.webhook().name())
                .put("stream", stream)
                .put("message", message.number())
                .put("lost", message.lost())
                .putArray("events");
        for (WebhookEvent event : message.events()) {
            long sequence = message.first() + events.size();
            ObjectNode object = events.addObject()
                    .put("sequence", sequence)
                    .put("type", event.type().text())
                    .put("timestamp", Instant.ofEpochMilli(event.atMillis()).toString())
                    .put("name", event.name())
                    .put("pool", event.pool())
                    .put("address", event.address())
                    .put(
                            "previous",
                            event.previous().map(WebhookEventType::state).orElse(""))
                    .put("reason", event.reason());
            if (!event.owner().isEmpty()) {
                object.put("owner", event.owner()).put("previousOwner", event.previousOwner());
            }
        }
        return JSON.writeValueAsString(root);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
