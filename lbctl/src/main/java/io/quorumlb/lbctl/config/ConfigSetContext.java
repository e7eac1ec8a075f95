package io.quorumlb.lbctl.config;

import io.quorumlb.lbctl.context.ConnectionSettings;
import io.quorumlb.lbctl.context.ContextCodec;
import io.quorumlb.lbctl.context.Contexts;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.ClusterConnection;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Saves connection settings as a context. */
@Command(
        description =
                "Create or update a context. Saves the given --endpoints, --tls-ca, --tls-cert, --tls-key,"
                        + " --tls-server-name and --token-file; omitted options keep their values. The first context becomes current.",
        footer = "lbctl config set-context prod --endpoints lb1:7403,lb2:7403 --tls-ca ca.crt --token-file token")
public final class ConfigSetContext implements SessionCommand {
    @Parameters(paramLabel = "CONTEXT", description = "Context name.")
    private String name = "";

    @Override
    public ExitCode run(Session session) {
        if (!ContextCodec.NAME.matcher(name).matches()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "CONTEXT '%s': expected 1..63 letters, digits and . _ -, starting with a letter or digit"
                            .formatted(name));
        }
        ConnectionSettings given = session.connectionSettings();
        if (given.values().isEmpty()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "nothing to save: specify --endpoints or another connection option");
        }
        given.get(ConnectionSettings.ENDPOINTS)
                .ifPresent(text -> ClusterConnection.parseEndpoints(text, "--endpoints"));
        Contexts contexts = session.contexts();
        ConnectionSettings before = contexts.byName().getOrDefault(name, new ConnectionSettings(new TreeMap<>()));
        Contexts next = contexts.with(name, given.withAbsolutePaths().withDefaults(before));
        session.saveContexts(
                next.current().isPresent() ? next : next.withCurrent(name), "context %s set".formatted(name));
        return ExitCode.SUCCESS;
    }
}
