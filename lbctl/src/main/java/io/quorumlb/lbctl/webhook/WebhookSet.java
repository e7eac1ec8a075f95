package io.quorumlb.lbctl.webhook;

import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.UpdateWebhookRequest;
import io.quorumlb.proto.v1.WebhookSettings;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes settings of a webhook. */
@Command(
        description = "Change the specified settings of a webhook and retry at once. Queued events are kept.",
        footer = {
            "lbctl webhook set ops --events service,node.down",
            "# Queue events during the receiver's maintenance",
            "lbctl webhook set ops --pause"
        })
public final class WebhookSet implements WriteCommand {
    @Parameters(paramLabel = "WEBHOOK", description = "Webhook name.")
    private String name = "";

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "File with the signing secret, or with two lines during a rotation.")
    private Optional<String> secretFile = Optional.empty();

    @Option(names = "--pause", description = "Queue events without sending them.")
    private boolean pause;

    @Option(names = "--resume", description = "Send again, starting with the queued events.")
    private boolean resume;

    @Mixin
    private final WebhookOptions options = new WebhookOptions();

    @Override
    public ExitCode run(Session session) {
        if (pause && resume) {
            throw new CommandFailure(ExitCode.USAGE, "--pause and --resume exclude each other: remove one");
        }
        WebhookSettings.Builder settings = options.settings();
        secretFile.ifPresent(
                file -> settings.addAllSecrets(WebhookOptions.readSecrets(new InputFile("--secret-file", file))));
        if (pause || resume) {
            settings.setPaused(pause);
        }
        if (settings.build().equals(WebhookSettings.getDefaultInstance())) {
            throw new CommandFailure(ExitCode.USAGE, "nothing to change: see 'lbctl webhook set --help'");
        }
        var request = UpdateWebhookRequest.newBuilder()
                .setName(name)
                .setSettings(settings)
                .build();
        return session.write(
                stub -> stub.updateWebhook(request), (_, page) -> page.line("webhook %s updated".formatted(name)));
    }
}
