package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.monitor.CaCertificates;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.consensus.webhook.DeliveryResult;
import io.quorumlb.consensus.webhook.WebhookCommand;
import io.quorumlb.consensus.webhook.WebhookEvent;
import io.quorumlb.consensus.webhook.WebhookEventType;
import io.quorumlb.consensus.webhook.WebhookPatch;
import io.quorumlb.consensus.webhook.WebhookSecret;
import io.quorumlb.consensus.webhook.WebhookUrl;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.proto.v1.StoredWebhookEvent;
import io.quorumlb.proto.v1.WebhookAttemptEntry;
import io.quorumlb.proto.v1.WebhookEntry;
import io.quorumlb.proto.v1.WebhookSettings;
import io.quorumlb.proto.v1.WebhookStatusEntry;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Converts webhook settings, commands and events. Its messages contain secrets and must not be returned by a read. */
public final class WebhookCodec {
    private WebhookCodec() {}

    /**
     * Returns the values that are set.
     *
     * @throws IllegalArgumentException naming the field, but no secret
     */
    public static WebhookPatch fromWire(WebhookSettings message) {
        return new WebhookPatch(
                message.hasUrl()
                        ? Optional.of(WireField.parse("settings.url", message.getUrl(), WebhookUrl::parse))
                        : Optional.empty(),
                message.getSecretsList().stream()
                        .map(text -> WireField.parse("settings.secrets", text, WebhookSecret::new))
                        .toList(),
                message.getEventsList(),
                message.hasCa() ? Optional.of(trust(message.getCa())) : Optional.empty(),
                message.hasTimeoutMillis()
                        ? Optional.of(Duration.ofMillis(Integer.toUnsignedLong(message.getTimeoutMillis())))
                        : Optional.empty(),
                message.hasMaxAttempts() ? Optional.of(message.getMaxAttempts()) : Optional.empty(),
                message.hasPaused() ? Optional.of(message.getPaused()) : Optional.empty());
    }

    /** Derives a stream ID from a text that is unique to the stream. */
    public static long stream(String seed) {
        return HexFormat.fromHexDigitsToLong(
                StateDigest.of(seed.getBytes(StandardCharsets.UTF_8)).hex(), 0, 16);
    }

    private static ProbeTls.Trust trust(String pem) {
        try {
            return pem.isEmpty()
                    ? new ProbeTls.Trust.SystemCas()
                    : new ProbeTls.Trust.CustomCa(new CaCertificates(pem));
        } catch (IllegalArgumentException e) {
            throw new InvalidFieldException(
                    "settings.ca", String.valueOf(e.getMessage()).replace("tls_authority", "settings.ca"), e);
        }
    }

    static WebhookSettings toWire(WebhookPatch patch) {
        var message = WebhookSettings.newBuilder().addAllEvents(patch.events());
        patch.url().ifPresent(url -> message.setUrl(url.reveal()));
        patch.secrets().forEach(secret -> message.addSecrets(secret.text()));
        patch.trust()
                .ifPresent(trust -> message.setCa(trust instanceof ProbeTls.Trust.CustomCa(var ca) ? ca.pem() : ""));
        patch.timeout().ifPresent(time -> message.setTimeoutMillis((int) time.toMillis()));
        patch.attemptsMax().ifPresent(message::setMaxAttempts);
        patch.paused().ifPresent(message::setPaused);
        return message.build();
    }

    static WebhookEntry.Builder toWire(WebhookCommand command) {
        var entry = WebhookEntry.newBuilder();
        return switch (command) {
            case WebhookCommand.Create(var webhook, long stream) ->
                entry.setName(webhook.name()).setStream(stream).setCreate(toWire(WebhookPatch.of(webhook)));
            case WebhookCommand.Update(String name, var patch) ->
                entry.setName(name).setUpdate(toWire(patch));
            case WebhookCommand.Delete(String name) -> entry.setName(name).setDelete(true);
            case WebhookCommand.SendTest(String name) -> entry.setName(name).setTest(true);
            case WebhookCommand.RecordAttempt(String name, long stream, long version, var result, long millis) ->
                entry.setName(name)
                        .setStream(stream)
                        .setAtMillis(millis)
                        .setAttempt(WebhookAttemptEntry.newBuilder()
                                .setVersion(version)
                                .setStatus(result.status())
                                .setError(result.error()));
            case WebhookCommand.RecordStatus(var events, long millis) ->
                entry.setAtMillis(millis)
                        .setStatus(WebhookStatusEntry.newBuilder()
                                .addAllEvents(events.stream()
                                        .map(WebhookCodec::toWire)
                                        .toList()));
        };
    }

    static WebhookCommand fromWire(WebhookEntry entry) {
        String name = entry.getName();
        WebhookAttemptEntry attempt = entry.getAttempt();
        return switch (entry.getActionCase()) {
            case CREATE -> new WebhookCommand.Create(fromWire(entry.getCreate()).create(name), entry.getStream());
            case UPDATE -> new WebhookCommand.Update(name, fromWire(entry.getUpdate()));
            case DELETE -> new WebhookCommand.Delete(name);
            case TEST -> new WebhookCommand.SendTest(name);
            case ATTEMPT ->
                new WebhookCommand.RecordAttempt(
                        name,
                        entry.getStream(),
                        attempt.getVersion(),
                        new DeliveryResult(attempt.getStatus(), attempt.getError()),
                        entry.getAtMillis());
            case STATUS ->
                new WebhookCommand.RecordStatus(fromWire(entry.getStatus().getEventsList()), entry.getAtMillis());
            case ACTION_NOT_SET -> throw WireField.missing("webhook.action");
        };
    }

    static StoredWebhookEvent toWire(WebhookEvent event) {
        return StoredWebhookEvent.newBuilder()
                .setType(event.type().text())
                .setPrevious(event.previous().map(WebhookEventType::text).orElse(""))
                .setName(event.name())
                .setPool(event.pool())
                .setAddress(event.address())
                .setReason(event.reason())
                .setAtMillis(event.atMillis())
                .setOwner(event.owner())
                .setPreviousOwner(event.previousOwner())
                .build();
    }

    static List<WebhookEvent> fromWire(List<StoredWebhookEvent> events) {
        return events.stream()
                .map(event -> new WebhookEvent(
                        WebhookEventType.parse(event.getType()),
                        Optional.of(event.getPrevious())
                                .filter(text -> !text.isEmpty())
                                .map(WebhookEventType::parse),
                        event.getName(),
                        event.getPool(),
                        event.getAddress(),
                        event.getReason(),
                        event.getAtMillis(),
                        event.getOwner(),
                        event.getPreviousOwner()))
                .toList();
    }
}
