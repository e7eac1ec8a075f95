package io.quorumlb.consensus.machine.webhook;

import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ApplyResults;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.webhook.Webhook;
import io.quorumlb.consensus.webhook.WebhookCommand;
import io.quorumlb.consensus.webhook.WebhookEvent;
import io.quorumlb.consensus.webhook.WebhookEventType;
import io.quorumlb.consensus.webhook.WebhookQueue;
import io.quorumlb.consensus.webhook.Webhooks;
import io.quorumlb.feature.Feature;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Applies the commands for webhooks. None changes the configuration revision. */
public final class WebhookCommands {
    /** As a first state these are not sent, or the first webhook would receive an event for every service and node. */
    private static final List<WebhookEventType> NORMAL =
            List.of(WebhookEventType.SERVICE_SERVING, WebhookEventType.SERVICE_IDLE, WebhookEventType.NODE_SERVING);

    private WebhookCommands() {}

    public static ApplyResult apply(ClusterState state, WebhookCommand command) {
        return switch (command) {
            case WebhookCommand.Create(var webhook, long stream) -> create(state, webhook, stream);
            case WebhookCommand.Update(String name, var patch) ->
                onQueue(
                        state,
                        name,
                        queue -> put(
                                state,
                                queue.withWebhook(patch.applyTo(queue.webhook()))
                                        .restartRetries()));
            case WebhookCommand.Delete(String name) ->
                onQueue(state, name, _ -> done(state, state.webhooks().without(name)));
            case WebhookCommand.SendTest(String name) -> onQueue(state, name, queue -> test(state, queue));
            case WebhookCommand.RecordAttempt attempt ->
                onQueue(state, attempt.name(), queue -> recordAttempt(state, queue, attempt));
            case WebhookCommand.RecordStatus(var events, long millis) ->
                done(state, recordStatus(state.webhooks(), events, millis));
        };
    }

    /** Returns the state after a rise of the feature level, in which the webhooks have the defaults of that level. */
    public static ClusterState afterUpgrade(ClusterState before, ClusterState after) {
        return after.supports(Feature.UNLIMITED_WEBHOOK_ATTEMPTS)
                        && !before.supports(Feature.UNLIMITED_WEBHOOK_ATTEMPTS)
                ? after.withWebhooks(after.webhooks().withoutDefaultLimits())
                : after;
    }

    private static ApplyResult create(ClusterState state, Webhook webhook, long stream) {
        Optional<WebhookQueue> existing = state.webhooks().find(webhook.name());
        if (existing.isPresent()) {
            if (state.supports(Feature.WEBHOOK_REPLACEMENT)
                    && existing.get().webhook().omittedSecret().isPresent()) {
                return put(state, WebhookQueue.empty(webhook, stream));
            }
            return ApplyResults.rejected(
                    state, Cause.ALREADY_EXISTS, "name", "webhook '%s' already exists".formatted(webhook.name()));
        }
        if (state.webhooks().queues().size() >= Webhooks.COUNT_MAX) {
            return ApplyResults.rejected(
                    state,
                    Cause.LIMIT,
                    "name",
                    "the cluster has %d webhooks, which is the limit: delete one first".formatted(Webhooks.COUNT_MAX));
        }
        return put(state, WebhookQueue.empty(webhook, stream));
    }

    private static ApplyResult test(ClusterState state, WebhookQueue queue) {
        return queue.webhook().paused()
                ? ApplyResults.rejected(
                        state,
                        Cause.INVALID,
                        "name",
                        "webhook '%1$s' is paused: resume it with 'lbctl webhook set %1$s --resume'"
                                .formatted(queue.webhook().name()))
                : put(state, queue.appendTest(state.requests().clockMillis()));
    }

    private static ApplyResult recordAttempt(
            ClusterState state, WebhookQueue queue, WebhookCommand.RecordAttempt attempt) {
        return queue.stream() == attempt.stream()
                        && queue.version() == attempt.version()
                        && queue.head().isPresent()
                ? put(state, queue.afterAttempt(attempt.result(), attempt.atMillis()))
                : ApplyResults.rejected(
                        state,
                        Cause.STALE,
                        "version",
                        "webhook '%s' has changed since the attempt".formatted(attempt.name()));
    }

    private static Webhooks recordStatus(Webhooks webhooks, List<WebhookEvent> observed, long millis) {
        if (webhooks.isEmpty()) {
            return webhooks;
        }
        List<WebhookEvent> changes = observed.stream()
                .filter(event -> webhooks.recorded().of(event).equals(event.previous()))
                .toList();
        List<WebhookEvent> events = changes.stream()
                .filter(event -> event.previous().isPresent() || !NORMAL.contains(event.type()))
                .map(event -> event.withAtMillis(millis))
                .toList();
        return webhooks.withRecorded(webhooks.recorded().after(changes)).publish(events, millis);
    }

    private static ApplyResult onQueue(ClusterState state, String name, Function<WebhookQueue, ApplyResult> action) {
        return state.webhooks()
                .find(name)
                .map(action)
                .orElseGet(() -> ApplyResults.rejected(
                        state,
                        Cause.NOT_FOUND,
                        "name",
                        "webhook '%s' does not exist: 'lbctl webhook list' shows the names".formatted(name)));
    }

    private static ApplyResult put(ClusterState state, WebhookQueue queue) {
        Webhook webhook = queue.webhook();
        return webhook.ca().isPresent() && !webhook.url().tls()
                ? ApplyResults.rejected(
                        state,
                        Cause.INVALID,
                        "settings.ca",
                        "settings.ca is set, but %s does not use TLS: use an https URL or remove the CA"
                                .formatted(webhook.url()))
                : done(state, state.webhooks().put(queue));
    }

    private static ApplyResult done(ClusterState state, Webhooks webhooks) {
        return new ApplyResult(state.withWebhooks(webhooks), new Outcome.Done(0, state.revision()));
    }
}
