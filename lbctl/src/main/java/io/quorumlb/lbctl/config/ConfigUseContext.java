package io.quorumlb.lbctl.config;

import io.quorumlb.lbctl.context.Contexts;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Sets the current context. */
@Command(
        description = "Set the current context. Commands use it unless --context is given.",
        footer = "lbctl config use-context prod")
public final class ConfigUseContext implements SessionCommand {
    @Parameters(paramLabel = "CONTEXT", description = "Context name.")
    private String name = "";

    @Override
    public ExitCode run(Session session) {
        Contexts contexts = session.contexts();
        var _ = contexts.get(name);
        session.saveContexts(contexts.withCurrent(name), "switched to context %s".formatted(name));
        return ExitCode.SUCCESS;
    }
}
