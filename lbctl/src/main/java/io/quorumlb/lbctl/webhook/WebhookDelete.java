package io.quorumlb.lbctl.webhook;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.DeleteWebhookRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes a webhook. */
@Command(
        description = "Delete a webhook and its queued events. This cannot be undone.",
        footer = "lbctl webhook delete ops")
public final class WebhookDelete implements WriteCommand {
    @Parameters(paramLabel = "WEBHOOK", description = "Webhook name.")
    private String name = "";

    @Override
    public ExitCode run(Session session) {
        var request = DeleteWebhookRequest.newBuilder().setName(name).build();
        return session.write(
                stub -> stub.deleteWebhook(request), (_, page) -> page.line("webhook %s deleted".formatted(name)));
    }
}
