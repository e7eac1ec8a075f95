package io.quorumlb.lbctl.manifest;

import io.quorumlb.client.manifest.ManifestWriter;
import io.quorumlb.lbctl.option.SelectorOption;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.Site;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints the configuration as a manifest. */
@Command(
        description =
                "Print the configuration as a manifest. Prints YAML, or JSON with -o json; 'lbctl apply -f' accepts both.",
        footer = {
            "# Save the whole configuration",
            "lbctl export > site.yaml",
            "# Export one team's objects as JSON",
            "lbctl export -l team=shop -o json"
        })
public final class Export implements SessionCommand {
    @Mixin
    private final SelectorOption selection = new SelectorOption();

    @Override
    public ExitCode run(Session session) {
        Site _ = session.show(
                stub -> {
                    ExportResponse response = stub.export(ExportRequest.newBuilder()
                            .setLabelSelector(selection.selector())
                            .build());
                    return response.getSite().toBuilder()
                            .setRevision(response.getRevision())
                            .build();
                },
                (site, page) -> ManifestWriter.write(site).lines().forEach(page::line));
        return ExitCode.SUCCESS;
    }
}
