package io.quorumlb.lbctl.history;

import io.quorumlb.lbctl.option.RevisionConverter;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the recent committed events that a node retains. */
@Command(
        description = {
            "Show recent cluster events. Lists the committed events that the responding node retains, then exits.",
            "Each time is when the node applied the event. Events replayed after a restart show the time of the restart."
        },
        footer = {"# Show the events of revision 42", "lbctl events --revision 42"})
public final class Events implements SessionCommand {
    @Option(
            names = "--revision",
            paramLabel = "N",
            converter = RevisionConverter.class,
            description =
                    "Show only the events of this configuration revision, starting with the change that created it.")
    private Optional<Long> revision = Optional.empty();

    @Override
    public ExitCode run(Session session) {
        return session.follow(follower -> follower.history(revision));
    }
}
