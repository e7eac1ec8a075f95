package io.quorumlb.lbctl.webhook;

import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.file.PemFile;
import io.quorumlb.lbctl.option.DurationConverter;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.WebhookSettings;
import io.quorumlb.text.Pem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that {@code webhook create} and {@code webhook set} share. */
final class WebhookOptions {
    private static final int FILE_BYTES_MAX = 4096;

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "The receiver: http[s]://[USER:PASSWORD@]HOST[:PORT][/PATH].")
    private Optional<String> url = Optional.empty();

    @Option(
            names = "--url-file",
            paramLabel = "FILE",
            description = "Read the URL from a file, to keep its credentials out of the shell history.")
    private Optional<String> urlFile = Optional.empty();

    @Option(
            names = "--events",
            split = ",",
            paramLabel = "EVENT",
            description =
                    "Events to send: kinds such as service, member, pool, node and vip, or types such as member.down. Default: all.")
    private List<String> events = new ArrayList<>();

    @Option(
            names = "--receiver-ca",
            paramLabel = "FILE",
            description =
                    "PEM file with the CAs that sign the receiver's certificate, or 'system' (default) for each node's trust store.")
    private Optional<String> ca = Optional.empty();

    @Option(
            names = "--attempt-timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.Delivery.class,
            description = "Time limit of one attempt, 1s..60s. Default: 15s.")
    private Optional<Duration> timeout = Optional.empty();

    @Option(
            names = "--max-attempts",
            paramLabel = "N",
            description =
                    "Attempts before a message is dropped, 1..10000. Default: 0, which retries it while the queue has room.")
    private Optional<Integer> attempts = Optional.empty();

    /** Returns the specified settings. */
    WebhookSettings.Builder settings() {
        if (url.isPresent() && urlFile.isPresent()) {
            throw new CommandFailure(ExitCode.USAGE, "--url and --url-file exclude each other: remove one");
        }
        var settings = WebhookSettings.newBuilder().addAllEvents(events);
        url.ifPresent(settings::setUrl);
        urlFile.ifPresent(file -> settings.setUrl(
                new InputFile("--url-file", file).text(FILE_BYTES_MAX).strip()));
        ca.ifPresent(file -> settings.setCa(
                file.equals("system") ? "" : Pem.text(PemFile.certificates(new InputFile("--receiver-ca", file)))));
        timeout.ifPresent(time -> settings.setTimeoutMillis((int) time.toMillis()));
        attempts.ifPresent(settings::setMaxAttempts);
        return settings;
    }

    /** Returns the secrets in a file. A file with other content is not sent. */
    static List<String> readSecrets(InputFile file) {
        List<String> secrets = file.text(FILE_BYTES_MAX)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
        if (secrets.isEmpty() || !secrets.stream().allMatch(line -> line.startsWith("whsec_"))) {
            throw file.invalid("expected one secret per line, each starting with whsec_");
        }
        return secrets;
    }
}
