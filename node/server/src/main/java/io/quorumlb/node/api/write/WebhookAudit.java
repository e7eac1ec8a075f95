package io.quorumlb.node.api.write;

import io.quorumlb.consensus.machine.command.AuditChange;
import io.quorumlb.consensus.webhook.Webhook;
import io.quorumlb.consensus.webhook.WebhookCommand;
import io.quorumlb.consensus.webhook.WebhookQueue;
import io.quorumlb.consensus.webhook.Webhooks;
import io.quorumlb.consensus.wire.StateDigest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the settings that a webhook command changes, for its audit record. Secrets appear only as masks. */
final class WebhookAudit {
    private WebhookAudit() {}

    static List<AuditChange> changes(Webhooks webhooks, WebhookCommand command) {
        return switch (command) {
            case WebhookCommand.Create(var webhook, long _) -> between(webhook.name(), Map.of(), fields(webhook));
            case WebhookCommand.Update(String name, var patch) ->
                webhooks.find(name)
                        .map(WebhookQueue::webhook)
                        .map(old -> between(name, fields(old), fields(patch.applyTo(old))))
                        .orElse(List.of());
            case WebhookCommand.Delete(String name) -> between(name, Map.of("exists", true), Map.of("exists", false));
            case WebhookCommand.SendTest _, WebhookCommand.RecordAttempt _, WebhookCommand.RecordStatus _ -> List.of();
        };
    }

    /** The URL and the secrets compare by their real values and print as masks. */
    private static Map<String, Object> fields(Webhook webhook) {
        return Map.of(
                "url",
                webhook.url(),
                "secrets",
                webhook.secrets(),
                "events",
                String.join(",", webhook.events()),
                "ca",
                webhook.ca()
                        .map(ca -> "sha256:"
                                + StateDigest.of(ca.pem().getBytes(StandardCharsets.US_ASCII))
                                        .hex())
                        .orElse(""),
                "timeout_millis",
                webhook.timeout().toMillis(),
                "max_attempts",
                webhook.attemptsMax(),
                "paused",
                webhook.paused());
    }

    private static List<AuditChange> between(String name, Map<String, Object> before, Map<String, Object> after) {
        List<AuditChange> changes = new ArrayList<>();
        new TreeMap<>(after).forEach((field, value) -> {
            Object old = before.getOrDefault(field, "");
            if (!old.equals(value)) {
                changes.add(new AuditChange("webhook " + name, field, old.toString(), value.toString()));
            }
        });
        return changes;
    }
}
