package io.quorumlb.lbctl.manifest;

import com.google.protobuf.ListValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.rpc.BadRequest.FieldViolation;
import io.quorumlb.client.FieldError;
import io.quorumlb.client.manifest.ManifestReader;
import io.quorumlb.lbctl.option.SelectorOption;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.node.api.config.OfflineCheck;
import io.quorumlb.proto.v1.ApplyRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Checks a manifest without a cluster. Only this command has the nodes' classes, so no signature here may name one. */
@Command(
        description = {
            "Check a manifest by the cluster's rules, without a cluster. Exits with 64 for syntax errors and with 1 for"
                    + " invalid values, as 'lbctl apply' does.",
            "",
            "Secrets are not read, and host names are not resolved. Checks that need the cluster's segments, nodes or"
                    + " other objects are left to 'lbctl diff'."
        },
        footer = {"# Check a directory that holds the whole configuration", "lbctl validate -f lb --prune"})
public final class Validate implements SessionCommand {
    @Mixin
    private final ManifestOption file = new ManifestOption();

    @Mixin
    private final SelectorOption selection = new SelectorOption();

    @Option(
            names = "--prune",
            description =
                    "Check for 'apply --prune': without -l, reject references to objects that the manifest lacks.")
    private boolean prune;

    @Option(names = "--allow-empty", description = "With --prune, allow an empty manifest.")
    private boolean emptyAllowed;

    @Override
    public ExitCode run(Session session) {
        ApplyRequest.Builder read = file.read(session, ManifestReader::readOffline);
        OfflineCheck.Result result = OfflineCheck.of((prune ? file.toPrune(read, emptyAllowed) : read)
                .setLabelSelector(selection.selector())
                .build());
        if (!result.errors().isEmpty()) {
            throw new CommandFailure(ExitCode.FAILURE, describe("rejected: ", result.errors()));
        }
        List<String> skipped = describe("", result.skipped());
        var list = ListValue.newBuilder();
        skipped.forEach(line -> list.addValuesBuilder().setStringValue(line));
        session.print(
                Struct.newBuilder()
                        .putFields(
                                "skipped", Value.newBuilder().setListValue(list).build())
                        .build(),
                (_, page) -> {
                    skipped.forEach(line -> page.line("only fields checked: " + line));
                    page.line(file.name() + ": valid");
                });
        return ExitCode.SUCCESS;
    }

    private List<String> describe(String prefix, List<FieldViolation> violations) {
        return file.describe(
                prefix,
                violations.stream()
                        .map(violation -> new FieldError(violation.getField(), violation.getDescription()))
                        .toList());
    }
}
