package io.quorumlb.lbctl.webhook;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListWebhooksRequest;
import io.quorumlb.proto.v1.ListWebhooksResponse;
import io.quorumlb.proto.v1.TestWebhookRequest;
import io.quorumlb.proto.v1.WebhookStatus;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Sends a test event through a webhook's queue and waits for the result. */
@Command(
        description =
                "Send a test event after any queued events, and wait for the receiver. Exits with 1 if an attempt fails.",
        footer = "lbctl webhook test ops")
public final class WebhookTestCommand implements SessionCommand {
    /** Covers an attempt in flight and the test's own, each with the longest timeout. */
    private static final Duration WAIT = Duration.ofSeconds(130);

    @Parameters(paramLabel = "WEBHOOK", description = "Webhook name.")
    private String name = "";

    @Override
    public ExitCode run(Session session) {
        var list = ListWebhooksRequest.newBuilder().setName(name).build();
        WebhookStatus before = status(session.query(stub -> stub.listWebhooks(list)));
        var _ = session.writeSilently(stub ->
                stub.testWebhook(TestWebhookRequest.newBuilder().setName(name).build()));
        WebhookStatus after = status(session.waits()
                .pollUntil(
                        WAIT,
                        stub -> stub.listWebhooks(list),
                        response -> outcome(before, status(response)) != ExitCode.UNKNOWN));
        ExitCode outcome = outcome(before, after);
        String summary = switch (outcome) {
            case SUCCESS -> "test event delivered to " + after.getUrl();
            case FAILURE ->
                "delivery to %s failed: %s"
                        .formatted(
                                after.getUrl(), after.getError().isEmpty() ? "events were dropped" : after.getError());
            default -> "the test event is still queued; see 'lbctl webhook list'";
        };
        session.print(after, (_, page) -> page.line(summary));
        return outcome;
    }

    private WebhookStatus status(ListWebhooksResponse response) {
        return response.getWebhooksList().stream()
                .filter(webhook -> webhook.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(ExitCode.FAILURE, "webhook '%s' does not exist".formatted(name)));
    }

    private static ExitCode outcome(WebhookStatus before, WebhookStatus now) {
        if (now.getTestSequence() <= before.getTestSequence()) {
            // The responding node has not applied the write yet.
            return ExitCode.UNKNOWN;
        }
        boolean failed = now.getFailedAttempts() > before.getFailedAttempts();
        if (failed && (!now.getError().isEmpty() || now.getLost() > before.getLost())) {
            return ExitCode.FAILURE;
        }
        return now.getAcknowledgedSequence() >= now.getTestSequence() ? ExitCode.SUCCESS : ExitCode.UNKNOWN;
    }
}
