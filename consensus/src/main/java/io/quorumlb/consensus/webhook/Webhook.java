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
 * @param attemptsMax the number of failed attempts after which a message is lost, or {@link #UNLIMITED}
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
    /** The limit on attempts with which a message is retried for as long as the queue has room. */
    public static final int UNLIMITED = 0;

    /** Copies the lists. */
    public Webhook {
        secrets = List.copyOf(secrets);
        events = List.copyOf(events);
    }

    /** Returns true if the webhook receives events of the type. */
    public boolean accepts(WebhookEventType type) {
        return events.containsAll(WebhookPatch.ALL) || events.contains(type.kind()) || events.contains(type.text());
    }

    /** Returns the webhook as an unencrypted backup has it. */
    public Webhook withoutSecrets() {
        return withUrl(url.withoutSecrets()).withSecrets(List.of(WebhookSecret.OMITTED));
    }

    /** Returns the reason why every attempt fails, if the webhook was restored from a backup without its secrets. */
    public Optional<String> omittedSecret() {
        if (secrets.contains(WebhookSecret.OMITTED)) {
            return Optional.of("the secret was omitted from the backup: run 'lbctl webhook set %s --secret-file FILE%s'"
                    .formatted(name, url.isOmitted() ? " --url URL" : ""));
        }
        return url.isOmitted()
                ? Optional.of(
                        "the URL was omitted from the backup: run 'lbctl webhook set %s --url URL'".formatted(name))
                : Optional.empty();
    }
}
