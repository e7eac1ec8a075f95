package io.quorumlb.lbctl.manifest;

import io.quorumlb.client.manifest.ManifestWriter;
import io.quorumlb.client.manifest.MinimalManifest;
import io.quorumlb.lbctl.object.ObjectPages;
import io.quorumlb.lbctl.option.SelectorOption;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.Site;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the configuration as a manifest. */
@Command(
        description =
                "Print the configuration as a manifest. Prints YAML, or JSON with -o json; 'lbctl apply -f' accepts both.",
        footer = {
            "# Save the whole configuration",
            "lbctl export > site.yaml",
            "# Start a manifest for Git",
            "lbctl export --minimal > services.yaml",
            "# Export one team's objects as JSON",
            "lbctl export -l team=shop -o json"
        })
public final class Export implements SessionCommand {
    @Mixin
    private final SelectorOption selection = new SelectorOption();

    @Option(
            names = "--minimal",
            description = "Print a manifest for version control: services in their short form, without defaults,"
                    + " secrets, drains or the revision. Applying it changes nothing.")
    private boolean minimal;

    @Override
    public ExitCode run(Session session) {
        if (minimal) {
            printMinimal(session);
            return ExitCode.SUCCESS;
        }
        Site _ = session.show(
                stub -> {
                    ExportResponse response = stub.export(request());
                    return response.getSite().toBuilder()
                            .setRevision(response.getRevision())
                            .build();
                },
                (site, page) -> ManifestWriter.write(site).lines().forEach(page::line));
        return ExitCode.SUCCESS;
    }

    private ExportRequest request() {
        return ExportRequest.newBuilder().setLabelSelector(selection.selector()).build();
    }

    private void printMinimal(Session session) {
        Site site = session.query(stub -> stub.export(request())).getSite();
        var manifest = new MinimalManifest(
                site,
                selection.selector().isEmpty()
                        ? site.getSegmentsList()
                        : session.read(ObjectPages.segments()).getSegmentsList());
        session.print(manifest.objects(), (_, page) -> manifest.text().lines().forEach(page::line));
    }
}
