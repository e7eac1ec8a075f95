package io.quorumlb.consensus.webhook;

import io.quorumlb.consensus.monitor.CaCertificates;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a webhook.
 *
 * @param secrets each signs every message; two during a rotation
 * @param events the kinds and types of events to send
 * @param ca the CAs to trust; empty for the system's
 * @param timeout the time limit of one attempt
 * @param attemptsMax the number of failed attempts after which a message is lost
 * @param paused true if events are queued but not sent
 */
@RecordBuilder
public record Webhook(
        String name,
        WebhookUrl url,
        List<WebhookSecret> secrets,
        List<String> events,
        Optional<CaCertificates> ca,
        Duration timeout,
        int attemptsMax,
        boolean paused)
        implements WebhookBuilder.With {
    /** Copies the lists. */
    public Webhook {
        secrets = List.copyOf(secrets);
        events = List.copyOf(events);
    }

    /** Returns true if the webhook receives events of the type. */
    public boolean accepts(WebhookEventType type) {
        return events.contains(type.kind()) || events.contains(type.text());
    }
}
