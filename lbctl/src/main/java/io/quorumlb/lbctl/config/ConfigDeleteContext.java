package io.quorumlb.lbctl.config;

import io.quorumlb.lbctl.context.Contexts;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes a context. */
@Command(
        description = "Delete a context. Its certificate, key and token files are kept.",
        footer = "lbctl config delete-context prod")
public final class ConfigDeleteContext implements SessionCommand {
    @Parameters(paramLabel = "CONTEXT", description = "Context name.")
    private String name = "";

    @Override
    public ExitCode run(Session session) {
        Contexts contexts = session.contexts();
        var _ = contexts.get(name);
        session.saveContexts(contexts.without(name), "context %s deleted".formatted(name));
        return ExitCode.SUCCESS;
    }
}
