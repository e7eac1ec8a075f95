package io.quorumlb.consensus.webhook;

import io.quorumlb.consensus.model.IdMap;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The replicated state of all webhooks.
 *
 * @param queues by the webhook's name
 * @param recorded the last recorded state of each service and node
 * @param pendingMembers its keys are the members that have received no traffic since they were added or enabled
 */
@RecordBuilder
public record Webhooks(SortedMap<String, WebhookQueue> queues, RecordedStates recorded, IdMap<Boolean> pendingMembers)
        implements WebhooksBuilder.With {
    /** The maximum number of webhooks. */
    public static final int COUNT_MAX = 8;

    /** The state without webhooks. */
    public static final Webhooks NONE = new Webhooks(new TreeMap<>(), RecordedStates.NONE, IdMap.empty());

    /** Copies the queues. */
    public Webhooks {
        queues = Collections.unmodifiableSortedMap(new TreeMap<>(queues));
    }

    /** Returns true if there is no webhook. */
    public boolean isEmpty() {
        return queues.isEmpty();
    }

    /** Returns a webhook's queue. */
    public Optional<WebhookQueue> find(String name) {
        return Optional.ofNullable(queues.get(name));
    }

    /** Adds or replaces a queue. */
    public Webhooks put(WebhookQueue queue) {
        var next = new TreeMap<>(queues);
        next.put(queue.webhook().name(), queue);
        return withQueues(next);
    }

    /** Removes the limit on attempts from the webhooks that have the default of the earlier feature levels. */
    public Webhooks withoutDefaultLimits() {
        Webhooks next = this;
        for (WebhookQueue queue : queues.values()) {
            if (queue.webhook().attemptsMax() == WebhookPatch.ATTEMPTS_DEFAULT) {
                next = next.put(queue.withWebhook(queue.webhook().withAttemptsMax(Webhook.UNLIMITED)));
            }
        }
        return next;
    }

    /** Removes a webhook. The last one takes all state with it, because nothing updates that any more. */
    public Webhooks without(String name) {
        var next = new TreeMap<>(queues);
        next.remove(name);
        return next.isEmpty() ? NONE : withQueues(next);
    }

    /** Appends each event to the queues of the webhooks that accept it. */
    public Webhooks publish(List<WebhookEvent> events, long millis) {
        var next = new TreeMap<>(queues);
        next.replaceAll((_, queue) -> queue.append(
                events.stream()
                        .filter(event -> queue.webhook().accepts(event.type()))
                        .toList(),
                millis));

        return withQueues(next);
    }
}
