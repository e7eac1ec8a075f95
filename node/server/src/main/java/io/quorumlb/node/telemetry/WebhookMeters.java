package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.Tags;
import io.quorumlb.consensus.webhook.DeliveryCounters;
import io.quorumlb.consensus.webhook.Webhooks;

/** Meters for each webhook. They come from the committed state, so every node exports the same values. */
final class WebhookMeters {
    private final ObjectMeters meters;

    WebhookMeters(ObjectMeters meters) {
        this.meters = meters;
    }

    void update(Webhooks webhooks) {
        webhooks.queues().forEach((name, queue) -> {
            Tags tags = Tags.of("webhook", name);
            DeliveryCounters counters = queue.counters();
            meters.gauge("quorumlb.webhook.queued", "Events that await delivery", tags, queue.size());
            meters.gauge(
                    "quorumlb.webhook.failing",
                    "1 if the last delivery attempt failed",
                    tags,
                    counters.error().isEmpty() ? 0 : 1);
            meters.gauge(
                    "quorumlb.webhook.paused",
                    "1 if events are queued but not sent",
                    tags,
                    queue.webhook().paused() ? 1 : 0);
            meters.counter(
                    "quorumlb.webhook.delivered",
                    "Events that the receiver has acknowledged",
                    tags,
                    counters.delivered());
            meters.counter(
                    "quorumlb.webhook.lost",
                    "Events dropped from a full queue or after the last attempt",
                    tags,
                    counters.lost());
            meters.counter("quorumlb.webhook.failures", "Failed delivery attempts", tags, counters.failures());
        });
    }
}
