package io.quorumlb.consensus.webhook;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * A webhook and its undelivered events. Every event is queued, or counted as delivered or lost.
 *
 * @param stream identifies the numbering of messages and events
 * @param version rises with each recorded attempt and each restart of the retries, so that a result counts only once
 *     and only for the settings that it was made with
 * @param messages the number of the latest message
 * @param head the message to send; empty if the receiver has acknowledged every event or its loss
 * @param attempts the failed attempts of the head
 * @param backlog the events behind the head
 * @param acknowledged the last sequence number of the last acknowledged message
 * @param testSequence the sequence number of the last test event; 0 if there was none
 */
@RecordBuilder
public record WebhookQueue(
        Webhook webhook,
        long stream,
        long version,
        long messages,
        Optional<WebhookMessage> head,
        int attempts,
        EventBacklog backlog,
        long acknowledged,
        long testSequence,
        DeliveryCounters counters)
        implements WebhookQueueBuilder.With {
    /** Returns the queue of a new webhook. */
    public static WebhookQueue empty(Webhook webhook, long stream) {
        return new WebhookQueue(
                webhook, stream, 0, 0, Optional.empty(), 0, EventBacklog.startingAt(1), 0, 0, DeliveryCounters.ZERO);
    }

    /** Returns the number of events that await delivery. */
    public int size() {
        return backlog.size() + head.map(message -> message.events().size()).orElse(0);
    }

    /** Appends events. A full backlog drops its oldest, because the newest describe the current state. */
    public WebhookQueue append(List<WebhookEvent> events, long millis) {
        if (events.isEmpty()) {
            return this;
        }
        EventBacklog longer = backlog.append(events);
        WebhookQueue next = with().backlog(longer)
                .counters(counters.afterLoss(longer.first() - backlog.first(), millis))
                .build();
        return head.isEmpty() ? next.nextMessage(millis) : next;
    }

    /** Appends a test event, and ends any backoff. */
    public WebhookQueue appendTest(long millis) {
        var event =
                WebhookEvent.of(WebhookEventType.WEBHOOK_TEST, webhook.name()).withAtMillis(millis);
        WebhookQueue ready = counters.consecutiveFailures() == 0 ? this : restartRetries();
        return ready.withTestSequence(backlog.next()).append(List.of(event), millis);
    }

    /** Makes the head due at once, with all its attempts. */
    public WebhookQueue restartRetries() {
        return with().version(version + 1)
                .attempts(0)
                .counters(counters.withConsecutiveFailures(0))
                .build();
    }

    /** Records an attempt to send the head, which must exist. */
    public WebhookQueue afterAttempt(DeliveryResult result, long millis) {
        WebhookMessage message = head.orElseThrow();
        int events = message.events().size();
        var next = with().version(version + 1);
        if (result.isSuccess()) {
            return next.acknowledged(message.last())
                    .counters(counters.afterSuccess(events, millis))
                    .build()
                    .nextMessage(millis);
        }
        DeliveryCounters failed = counters.afterFailure(result.describe());
        if (result.isGone()) {
            return next.counters(failed).webhook(webhook.withPaused(true)).build();
        }
        // A loss report stays until a message with events can carry it.
        boolean drop = events == 0 ? backlog.size() > 0 : isLastAttempt();
        return drop
                ? next.counters(failed.afterLoss(events, millis)).build().nextMessage(millis)
                : next.counters(failed).attempts(attempts + 1).build();
    }

    /** Even without a limit the head yields to a full backlog, because the receiver may reject just this message. */
    private boolean isLastAttempt() {
        return webhook.attemptsMax() == Webhook.UNLIMITED
                ? backlog.size() >= EventBacklog.CAPACITY
                : attempts + 1 >= webhook.attemptsMax();
    }

    private WebhookQueue nextMessage(long millis) {
        List<WebhookEvent> events = backlog.oldest(WebhookMessage.EVENTS_MAX);
        long lost = backlog.first() - acknowledged - 1;
        if (events.isEmpty() && lost == 0) {
            return with().head(Optional.empty()).attempts(0).build();
        }
        return with().head(Optional.of(new WebhookMessage(messages + 1, backlog.first(), lost, events, millis)))
                .messages(messages + 1)
                .attempts(0)
                .backlog(backlog.withoutOldest(events.size()))
                .build();
    }
}
