package io.quorumlb.lbctl.webhook;

import io.quorumlb.lbctl.file.AtomicFiles;
import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.CreateWebhookRequest;
import io.quorumlb.proto.v1.WebhookSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a webhook. */
@Command(
        description = "Send state changes of services, members and nodes to a URL. Requires the admin role.",
        footer = {"lbctl webhook create ops --url https://ops.example.com/lb --secret-file ops.secret"})
public final class WebhookCreate implements WriteCommand {
    private static final int SECRET_BYTES = 32;

    @Parameters(paramLabel = "NAME", description = "Name of the new webhook.")
    private String name = "";

    @Option(
            names = "--secret-file",
            required = true,
            paramLabel = "FILE",
            description = "File with the signing secret. If it does not exist, it is created with a random secret.")
    private String secretFile = "";

    @Mixin
    private final WebhookOptions options = new WebhookOptions();

    @Override
    public ExitCode run(Session session) {
        WebhookSettings.Builder settings = options.settings();
        if (!settings.hasUrl()) {
            throw new CommandFailure(ExitCode.USAGE, "the receiver is missing: add --url or --url-file");
        }
        var file = new InputFile("--secret-file", secretFile);
        boolean missing = !secretFile.equals(InputFile.STANDARD_INPUT) && Files.notExists(file.path());
        if (missing && !session.isDryRun()) {
            writeSecret(file.path());
            session.report(
                    "wrote a new secret to %s; the receiver needs it to verify signatures".formatted(secretFile));
        }
        var request = CreateWebhookRequest.newBuilder()
                .setName(name)
                .setSettings(settings.addAllSecrets(
                        missing && session.isDryRun() ? List.of(newSecret()) : WebhookOptions.readSecrets(file)))
                .build();
        return session.write(
                stub -> stub.createWebhook(request),
                (_, page) -> page.line("webhook %1$s created; try it with 'lbctl webhook test %1$s'".formatted(name)));
    }

    private static String newSecret() {
        byte[] key = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(key);
        return "whsec_" + Base64.getEncoder().encodeToString(key);
    }

    private static void writeSecret(Path file) {
        String line = newSecret() + "\n";
        AtomicFiles.write(
                List.of(new AtomicFiles.NewFile(file, line, AtomicFiles.Readers.NONE)), AtomicFiles.Existing.KEPT);
    }
}
