package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.RevisionConverter;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.InstallTarget;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Waits until every reachable node has verified a pool's slot table in its switch. */
@Command(
        description =
                "Wait until a pool and its listeners are installed. Waits up to --timeout for every reachable node to"
                        + " verify the table in its switch. Without options, waits for the current generation.",
        footer = {
            "# Wait until revision 42 is installed on every reachable node",
            "lbctl pool wait web --revision 42 --timeout 2m"
        })
public final class PoolWait implements SessionCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String pool = "";

    @Option(
            names = "--generation",
            paramLabel = "N",
            converter = RevisionConverter.class,
            description = "Wait for this generation or a later one (at least 1).")
    private long generation;

    @Option(
            names = "--revision",
            paramLabel = "N",
            converter = RevisionConverter.class,
            description =
                    "Wait for a generation that includes this configuration revision, as returned by a write (at least 1).")
    private long revision;

    @Override
    public ExitCode run(Session session) {
        if (generation > 0 && revision > 0) {
            throw new CommandFailure(ExitCode.USAGE, "--generation and --revision are mutually exclusive");
        }
        return session.waits().awaitInstalled(new InstallTarget(pool, generation, revision));
    }
}
