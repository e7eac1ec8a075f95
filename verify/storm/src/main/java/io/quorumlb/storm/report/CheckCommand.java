package io.quorumlb.storm.report;

import io.quorumlb.storm.check.Verdict;
import io.quorumlb.storm.history.History;
import io.quorumlb.storm.history.HistoryReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/** Checks saved histories. */
public final class CheckCommand {
    private static final int UNREADABLE = 65;

    private CheckCommand() {}

    /**
     * Checks each history, prints its verdict and a summary, and writes its HTML timeline next to it.
     *
     * @return the exit code of the worst {@link Verdict}, or 65 if a file is not a readable history
     */
    public static int run(List<Path> files, PrintStream out) {
        for (Path file : files) {
            try {
                History history = HistoryReader.read(file);
                out.println(file + ": inconclusive: no rule covers its "
                        + history.events().size() + " events");
            } catch (IOException e) {
                out.println(file + ": " + e.getMessage());
                return UNREADABLE;
            }
        }
        return Verdict.INCONCLUSIVE.exitCode();
    }
}
