package io.quorumlb.consensus.webhook;

import java.util.List;

/** A change to the webhooks or their queues. Times are milliseconds since 1970. */
public sealed interface WebhookCommand {
    /** Adds a webhook. The stream must differ from that of any earlier webhook with this name. */
    record Create(Webhook webhook, long stream) implements WebhookCommand {}

    /** Changes settings and restarts the retries. */
    record Update(String name, WebhookPatch patch) implements WebhookCommand {}

    /** Removes a webhook and its queue. */
    record Delete(String name) implements WebhookCommand {}

    /** Queues a test event. */
    record SendTest(String name) implements WebhookCommand {}

    /** Records a delivery attempt; rejected unless the queue still has the stream and version. */
    record RecordAttempt(String name, long stream, long version, DeliveryResult result, long atMillis)
            implements WebhookCommand {}

    /** Records changes of services and nodes. An event is skipped unless its previous state is the recorded one. */
    record RecordStatus(List<WebhookEvent> events, long atMillis) implements WebhookCommand {
        public RecordStatus {
            events = List.copyOf(events);
        }
    }

    /** Returns the command with the time of its proposal, if it records one. */
    default WebhookCommand proposedAt(long millis) {
        return switch (this) {
            case RecordAttempt(String name, long stream, long version, var result, long _) ->
                new RecordAttempt(name, stream, version, result, millis);
            case RecordStatus(var events, long _) -> new RecordStatus(events, millis);
            case Create _, Update _, Delete _, SendTest _ -> this;
        };
    }
}
