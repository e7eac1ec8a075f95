package io.quorumlb.lbctl.webhook;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListWebhooksRequest;
import io.quorumlb.proto.v1.ListWebhooksResponse;
import io.quorumlb.proto.v1.WebhookStatus;
import java.time.Instant;
import picocli.CommandLine.Command;

/** Lists the webhooks. */
@Command(
        description = "List webhooks with their delivery state. URLs are shown without credentials, path and query.",
        footer = {"lbctl webhook list", "# Include the settings", "lbctl webhook list -o wide"})
public final class WebhookList implements SessionCommand {
    @Override
    public ExitCode run(Session session) {
        session.show(stub -> stub.listWebhooks(ListWebhooksRequest.getDefaultInstance()), WebhookList::show);
        return ExitCode.SUCCESS;
    }

    private static void show(ListWebhooksResponse response, Page page) {
        if (response.getWebhooksCount() == 0) {
            page.line("no webhooks; add one with 'lbctl webhook create'");
            return;
        }
        Table table = new Table(
                        "NAME",
                        "URL",
                        "STATE",
                        ">QUEUED",
                        ">DELIVERED",
                        ">LOST",
                        "EVENTS",
                        "TIMEOUT",
                        ">ATTEMPTS",
                        "CA",
                        ">SECRETS",
                        "LAST-DELIVERY")
                .wideOnly("EVENTS", "TIMEOUT", "ATTEMPTS", "CA", "SECRETS", "LAST-DELIVERY")
                .truncate("URL");
        for (WebhookStatus webhook : response.getWebhooksList()) {
            table.row(
                    Cell.of(webhook.getName()),
                    Cell.of(webhook.getUrl()),
                    state(webhook),
                    Cell.of(webhook.getQueued()),
                    Cell.of(webhook.getDelivered()),
                    Cell.of(webhook.getLost()),
                    Cell.of(String.join(",", webhook.getEventsList())),
                    Cell.of(DurationText.exact(webhook.getTimeoutMillis())),
                    webhook.getMaxAttempts() == 0 ? Cell.of("unlimited") : Cell.of(webhook.getMaxAttempts()),
                    Cell.of(webhook.getCustomCa() ? "custom" : "system"),
                    Cell.of(webhook.getSecretCount()),
                    Cell.of(
                            webhook.getDeliveredMillis() == 0
                                    ? ""
                                    : Instant.ofEpochMilli(webhook.getDeliveredMillis())
                                            .toString()));
            if (!webhook.getError().isEmpty()) {
                table.note(webhook.getName() + ": " + webhook.getError(), Cell.Tone.BAD);
            }
        }
        page.table(table);
    }

    private static Cell state(WebhookStatus webhook) {
        if (webhook.getPaused()) {
            return new Cell("paused", Cell.Tone.WARNING);
        }
        if (!webhook.getError().isEmpty()) {
            return new Cell("failing", Cell.Tone.BAD);
        }
        return webhook.getDeliveredMillis() == 0 ? Cell.of("new") : new Cell("ok", Cell.Tone.GOOD);
    }
}
