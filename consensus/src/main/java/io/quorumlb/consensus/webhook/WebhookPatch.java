package io.quorumlb.consensus.webhook;

import io.quorumlb.consensus.model.ObjectName;
import io.quorumlb.consensus.monitor.CaCertificates;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.net.PlainText;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** New values for some settings of a {@link Webhook}. An empty value keeps the setting. */
@RecordBuilder
public record WebhookPatch(
        Optional<WebhookUrl> url,
        List<WebhookSecret> secrets,
        List<String> events,
        Optional<ProbeTls.Trust> trust,
        Optional<Duration> timeout,
        Optional<Integer> attemptsMax,
        Optional<Boolean> paused)
        implements WebhookPatchBuilder.With {
    /** Together these kinds stand for all events, also those of other kinds. */
    static final List<String> ALL = List.of("member", "node", "service");

    private static final List<String> KINDS = Stream.of(WebhookEventType.values())
            .filter(type -> type != WebhookEventType.WEBHOOK_TEST)
            .map(WebhookEventType::kind)
            .distinct()
            .sorted()
            .toList();
    private static final int SECRETS_MAX = 2;
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(15);

    /** The default limit on attempts below {@link Feature#UNLIMITED_WEBHOOK_ATTEMPTS}. */
    static final int ATTEMPTS_DEFAULT = 60;

    /** Changes nothing. */
    public static final WebhookPatch NONE = new WebhookPatch(
            Optional.empty(),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    /** Validates the values and sorts the events. */
    public WebhookPatch {
        secrets = List.copyOf(secrets);
        events = events.stream().distinct().sorted().toList();
        if (secrets.size() > SECRETS_MAX) {
            throw new InvalidFieldException(
                    "settings.secrets",
                    "settings.secrets has %d entries, at most %d are allowed: keep the old and the new secret"
                            .formatted(secrets.size(), SECRETS_MAX));
        }
        events.forEach(WebhookPatch::requireEvent);
        timeout.ifPresent(time -> requireRange("timeout_millis", time.toMillis(), 1_000, 60_000));
        attemptsMax.ifPresent(count -> requireRange("max_attempts", Integer.toUnsignedLong(count), 0, 10_000));
    }

    private static void requireEvent(String event) {
        List<String> known = Stream.concat(
                        KINDS.stream(),
                        Stream.of(WebhookEventType.values())
                                .filter(type -> KINDS.contains(type.kind()))
                                .map(WebhookEventType::text))
                .toList();
        if (!known.contains(event)) {
            throw new InvalidFieldException(
                    "settings.events",
                    "settings.events '%s': expected one of %s"
                            .formatted(PlainText.of(event, 64), String.join(", ", known)));
        }
    }

    private static void requireRange(String field, long value, int min, int max) {
        if (value < min || value > max) {
            throw new InvalidFieldException(
                    "settings." + field, "settings.%s %d is outside %d..%d".formatted(field, value, min, max));
        }
    }

    /** Returns the patch that sets all settings of a webhook. */
    public static WebhookPatch of(Webhook webhook) {
        return new WebhookPatch(
                Optional.of(webhook.url()),
                webhook.secrets(),
                webhook.events(),
                Optional.of(webhook.ca()
                        .<ProbeTls.Trust>map(ProbeTls.Trust.CustomCa::new)
                        .orElseGet(ProbeTls.Trust.SystemCas::new)),
                Optional.of(webhook.timeout()),
                Optional.of(webhook.attemptsMax()),
                Optional.of(webhook.paused()));
    }

    /**
     * Returns a webhook with these values and the defaults.
     *
     * @throws IllegalArgumentException if the name is invalid, or the URL or the secret is missing
     */
    public Webhook create(String name) {
        if (url.isEmpty() || secrets.isEmpty()) {
            String field = url.isEmpty() ? "settings.url" : "settings.secrets";
            throw new InvalidFieldException(field, field + " is required");
        }
        return applyTo(new Webhook(
                ObjectName.require("webhook name", name),
                url.get(),
                secrets,
                ALL,
                Optional.empty(),
                TIMEOUT_DEFAULT,
                ATTEMPTS_DEFAULT,
                false));
    }

    /** Returns the webhook with these values. */
    public Webhook applyTo(Webhook old) {
        Optional<CaCertificates> ca = trust.flatMap(given -> given instanceof ProbeTls.Trust.CustomCa(var certificates)
                ? Optional.of(certificates)
                : Optional.empty());
        return new Webhook(
                old.name(),
                url.orElse(old.url()),
                secrets.isEmpty() ? old.secrets() : secrets,
                events.isEmpty() ? old.events() : events,
                trust.isEmpty() ? old.ca() : ca,
                timeout.orElse(old.timeout()),
                attemptsMax.orElse(old.attemptsMax()),
                paused.orElse(old.paused()));
    }
}
