package io.quorumlb.lbctl.config;

import io.quorumlb.lbctl.context.ConnectionSettings;
import io.quorumlb.lbctl.context.ContextStructs;
import io.quorumlb.lbctl.context.Contexts;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import picocli.CommandLine.Command;

/** Shows one context. */
@Command(
        description = "Show the current context, or the one given by --context.",
        footer = "lbctl config show --context prod")
public final class ConfigShow implements SessionCommand {
    @Override
    public ExitCode run(Session session) {
        Contexts contexts = session.contexts();
        String name = session.context(contexts)
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.USAGE, "no current context; specify --context, or run 'lbctl config use-context'"));
        ConnectionSettings settings = contexts.get(name);
        session.print(ContextStructs.of(settings), (_, page) -> {
            Table table = new Table("SETTING", "VALUE");
            settings.values().forEach((key, value) -> table.row(Cell.of(key), Cell.of(value)));
            page.table(table);
        });
        return ExitCode.SUCCESS;
    }
}
