package io.quorumlb.lbctl.manifest;

import io.quorumlb.client.manifest.ManifestSchema;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import picocli.CommandLine.Command;

/** Prints the JSON Schema of manifests. */
@Command(description = "Print the JSON Schema of manifests, for editors.", footer = "lbctl schema > site.schema.json")
public final class Schema implements SessionCommand {
    @Override
    public ExitCode run(Session session) {
        session.printRaw(ManifestSchema.write());
        return ExitCode.SUCCESS;
    }
}
