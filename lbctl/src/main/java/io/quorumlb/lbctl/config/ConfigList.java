package io.quorumlb.lbctl.config;

import io.quorumlb.lbctl.context.ConnectionSettings;
import io.quorumlb.lbctl.context.ContextStructs;
import io.quorumlb.lbctl.context.Contexts;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import java.util.Optional;
import picocli.CommandLine.Command;

/** Lists the contexts. */
@Command(description = "List contexts. The current context is marked with *.", footer = "lbctl config list")
public final class ConfigList implements SessionCommand {
    @Override
    public ExitCode run(Session session) {
        Contexts contexts = session.contexts();
        session.print(ContextStructs.of(contexts), (_, page) -> {
            Table table = new Table("CURRENT", "CONTEXT", "ENDPOINTS", "AS").truncate("ENDPOINTS", "AS");
            contexts.byName()
                    .forEach((name, settings) -> table.row(
                            Cell.of(contexts.current().equals(Optional.of(name)) ? "*" : ""),
                            Cell.of(name),
                            Cell.of(settings.get(ConnectionSettings.ENDPOINTS).orElse("")),
                            Cell.of(settings.get(ConnectionSettings.TOKEN_FILE)
                                    .or(() -> settings.get(ConnectionSettings.TLS_CERT))
                                    .orElse(""))));
            page.table(table);
        });
        return ExitCode.SUCCESS;
    }
}
