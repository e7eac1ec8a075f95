package io.quorumlb.node.api;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.ObjectName;
import io.quorumlb.consensus.webhook.DeliveryCounters;
import io.quorumlb.consensus.webhook.Webhook;
import io.quorumlb.consensus.webhook.WebhookCommand;
import io.quorumlb.consensus.webhook.WebhookPatch;
import io.quorumlb.consensus.webhook.WebhookQueue;
import io.quorumlb.consensus.webhook.Webhooks;
import io.quorumlb.consensus.wire.WebhookCodec;
import io.quorumlb.feature.Feature;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ListWebhooksResponse;
import io.quorumlb.proto.v1.WebhookSettings;
import io.quorumlb.proto.v1.WebhookStatus;
import io.quorumlb.text.Pem;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** The RPCs for webhooks. */
record WebhookRpcs(RpcRegistry rpcs, StateWatch watch) {
    void register() {
        rpcs.plan(ControlServiceGrpc.getCreateWebhookMethod(), (request, origin) -> {
            WebhookPatch patch = withDefaults(patch(request.getSettings()));
            Webhook webhook = Commands.validated("name", () -> patch.create(request.getName()));
            long stream =
                    WebhookCodec.stream(origin.request() + " " + watch.current().appliedIndex());
            return plan(request.getName(), new WebhookCommand.Create(webhook, stream));
        });
        rpcs.plan(
                ControlServiceGrpc.getUpdateWebhookMethod(),
                (request, _) -> plan(
                        request.getName(), new WebhookCommand.Update(request.getName(), patch(request.getSettings()))));
        rpcs.plan(
                ControlServiceGrpc.getDeleteWebhookMethod(),
                (request, _) -> plan(request.getName(), new WebhookCommand.Delete(request.getName())));
        rpcs.plan(
                ControlServiceGrpc.getTestWebhookMethod(),
                (request, _) -> plan(request.getName(), new WebhookCommand.SendTest(request.getName())));
        rpcs.read(ControlServiceGrpc.getListWebhooksMethod(), request -> list(request.getName()));
    }

    private WebhookPatch withDefaults(WebhookPatch patch) {
        return patch.attemptsMax().isEmpty() && watch.current().cluster().supports(Feature.UNLIMITED_WEBHOOK_ATTEMPTS)
                ? patch.withAttemptsMax(Optional.of(Webhook.UNLIMITED))
                : patch;
    }

    private static WritePlan plan(String name, WebhookCommand command) {
        return WritePlan.of(new Command.OnWebhooks(command)).withObjects("webhook " + validName(name));
    }

    private static String validName(String name) {
        return Commands.validated("name", () -> ObjectName.require("webhook name", name));
    }

    private static WebhookPatch patch(WebhookSettings settings) {
        WebhookPatch patch = Commands.validated("settings", () -> WebhookCodec.fromWire(settings));
        if (!settings.getCa().isEmpty()) {
            try {
                var _ = Pem.certificates(settings.getCa().getBytes(StandardCharsets.UTF_8));
            } catch (GeneralSecurityException e) {
                throw ApiErrors.invalid("settings.ca", "settings.ca: " + e.getMessage());
            }
        }
        return patch;
    }

    private ListWebhooksResponse list(String name) {
        Webhooks webhooks = watch.current().cluster().webhooks();
        Collection<WebhookQueue> queues = name.isEmpty()
                ? webhooks.queues().values()
                : List.of(webhooks.find(validName(name))
                        .orElseThrow(() -> ApiErrors.notFound(
                                "name",
                                "webhook '%s' does not exist: 'lbctl webhook list' shows the names".formatted(name))));
        return ListWebhooksResponse.newBuilder()
                .addAllWebhooks(queues.stream().map(WebhookRpcs::status).toList())
                .build();
    }

    private static WebhookStatus status(WebhookQueue queue) {
        Webhook webhook = queue.webhook();
        DeliveryCounters counters = queue.counters();
        return WebhookStatus.newBuilder()
                .setName(webhook.name())
                .setUrl(webhook.url().toString())
                .setSecretCount(webhook.secrets().size())
                .addAllEvents(webhook.events())
                .setCustomCa(webhook.ca().isPresent())
                .setTimeoutMillis((int) webhook.timeout().toMillis())
                .setMaxAttempts(webhook.attemptsMax())
                .setPaused(webhook.paused())
                .setStream(HexFormat.of().toHexDigits(queue.stream()))
                .setQueued(queue.size())
                .setDelivered(counters.delivered())
                .setLost(counters.lost())
                .setFailedAttempts(counters.failures())
                .setError(counters.error())
                .setDeliveredMillis(counters.deliveredMillis())
                .setAcknowledgedSequence(queue.acknowledged())
                .setTestSequence(queue.testSequence())
                .build();
    }
}
