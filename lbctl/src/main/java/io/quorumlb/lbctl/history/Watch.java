package io.quorumlb.lbctl.history;

import io.quorumlb.lbctl.option.RevisionConverter;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Streams committed events. */
@Command(
        description = {
            "Stream cluster events until interrupted. Prints one line per committed event.",
            "After a disconnect, resumes from the same position on the next endpoint. Exits if no node responds within --timeout.",
            "-o json prints one object per line."
        },
        footer = {
            "# Follow events",
            "lbctl watch",
            "# Resume after Raft log index 1200, as JSON",
            "lbctl watch --since 1200 -o json"
        })
public final class Watch implements SessionCommand {
    @Option(
            names = "--since",
            paramLabel = "INDEX",
            converter = RevisionConverter.class,
            description = "Start after this Raft log index, as shown by events and watch. Default: now.")
    private Optional<Long> since = Optional.empty();

    @Override
    public ExitCode run(Session session) {
        OptionalLong after = since.map(OptionalLong::of).orElseGet(OptionalLong::empty);
        return session.follow(follower -> follower.live(after));
    }
}
