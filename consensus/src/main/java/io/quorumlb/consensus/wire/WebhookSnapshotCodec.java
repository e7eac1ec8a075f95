package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.webhook.DeliveryCounters;
import io.quorumlb.consensus.webhook.EventBacklog;
import io.quorumlb.consensus.webhook.RecordedStates;
import io.quorumlb.consensus.webhook.WebhookEvent;
import io.quorumlb.consensus.webhook.WebhookMessage;
import io.quorumlb.consensus.webhook.WebhookPatch;
import io.quorumlb.consensus.webhook.WebhookQueue;
import io.quorumlb.consensus.webhook.Webhooks;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.SnapshotWebhook;
import io.quorumlb.proto.v1.SnapshotWebhookMessage;
import io.quorumlb.proto.v1.SnapshotWebhooks;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts the webhooks of a snapshot. An event that waits in several queues is stored once. */
final class WebhookSnapshotCodec {
    private WebhookSnapshotCodec() {}

    static void toWire(Webhooks webhooks, ClusterSnapshot.Builder snapshot) {
        if (webhooks.isEmpty()) {
            return;
        }
        var message = SnapshotWebhooks.newBuilder()
                .addAllPendingMembers(webhooks.pendingMembers().keySet());
        Map<WebhookEvent, Integer> indexes = new LinkedHashMap<>();
        webhooks.queues().values().forEach(queue -> message.addWebhooks(toWire(queue, indexes)));
        indexes.keySet().forEach(event -> message.addEvents(WebhookCodec.toWire(event)));
        webhooks.recorded().bySubject().values().forEach(event -> message.addRecorded(WebhookCodec.toWire(event)));
        snapshot.setWebhooks(message);
    }

    private static SnapshotWebhook toWire(WebhookQueue queue, Map<WebhookEvent, Integer> indexes) {
        DeliveryCounters counters = queue.counters();
        var message = SnapshotWebhook.newBuilder()
                .setName(queue.webhook().name())
                .setSettings(WebhookCodec.toWire(WebhookPatch.of(queue.webhook())))
                .setStream(queue.stream())
                .setVersion(queue.version())
                .setMessages(queue.messages())
                .setAttempts(queue.attempts())
                .setBacklogFirst(queue.backlog().first())
                .addAllBacklog(index(queue.backlog().oldest(EventBacklog.CAPACITY), indexes))
                .setAcknowledged(queue.acknowledged())
                .setTestSequence(queue.testSequence())
                .setDelivered(counters.delivered())
                .setDeliveredMillis(counters.deliveredMillis())
                .setLost(counters.lost())
                .setLostMillis(counters.lostMillis())
                .setFailures(counters.failures())
                .setConsecutiveFailures(counters.consecutiveFailures())
                .setError(counters.error());
        queue.head()
                .ifPresent(head -> message.setHead(SnapshotWebhookMessage.newBuilder()
                        .setFirst(head.first())
                        .setLost(head.lost())
                        .addAllEvents(index(head.events(), indexes))
                        .setAtMillis(head.atMillis())));
        return message.build();
    }

    private static List<Integer> index(List<WebhookEvent> events, Map<WebhookEvent, Integer> indexes) {
        return events.stream()
                .map(event -> indexes.computeIfAbsent(event, _ -> indexes.size()))
                .toList();
    }

    static Webhooks fromWire(SnapshotWebhooks message) {
        if (message.getWebhooksCount() == 0) {
            return Webhooks.NONE;
        }
        List<WebhookEvent> events = WebhookCodec.fromWire(message.getEventsList());
        SortedMap<String, WebhookQueue> queues = new TreeMap<>();
        message.getWebhooksList().forEach(queue -> queues.put(queue.getName(), fromWire(queue, events)));
        SortedMap<Integer, Boolean> pending = new TreeMap<>();
        message.getPendingMembersList()
                .forEach(id -> pending.put(WireField.number("snapshot.webhooks.pending_members", id), true));
        return new Webhooks(
                queues, RecordedStates.NONE.after(WebhookCodec.fromWire(message.getRecordedList())), IdMap.of(pending));
    }

    private static WebhookQueue fromWire(SnapshotWebhook message, List<WebhookEvent> events) {
        SnapshotWebhookMessage head = message.getHead();
        return new WebhookQueue(
                WebhookCodec.fromWire(message.getSettings()).create(message.getName()),
                message.getStream(),
                message.getVersion(),
                message.getMessages(),
                message.hasHead()
                        ? Optional.of(new WebhookMessage(
                                message.getMessages(),
                                head.getFirst(),
                                head.getLost(),
                                resolve(head.getEventsList(), events),
                                head.getAtMillis()))
                        : Optional.empty(),
                message.getAttempts(),
                EventBacklog.startingAt(message.getBacklogFirst()).append(resolve(message.getBacklogList(), events)),
                message.getAcknowledged(),
                message.getTestSequence(),
                new DeliveryCounters(
                        message.getDelivered(),
                        message.getDeliveredMillis(),
                        message.getLost(),
                        message.getLostMillis(),
                        message.getFailures(),
                        message.getConsecutiveFailures(),
                        message.getError()));
    }

    private static List<WebhookEvent> resolve(List<Integer> indexes, List<WebhookEvent> events) {
        for (int index : indexes) {
            if (index < 0 || index >= events.size()) {
                throw new IllegalArgumentException(
                        "snapshot.webhooks refers to event %d of %d".formatted(index, events.size()));
            }
        }
        return indexes.stream().map(events::get).toList();
    }
}
