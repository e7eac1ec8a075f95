package io.quorumlb.storm.report;

import io.quorumlb.storm.check.Checker;
import io.quorumlb.storm.check.Result;
import io.quorumlb.storm.check.Verdict;
import io.quorumlb.storm.history.History;
import io.quorumlb.storm.history.HistoryReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Checks saved histories: the program behind {@code verify/storm/check-history}. */
public final class CheckCommand {
    private static final int USAGE = 64;
    private static final int UNREADABLE = 65;

    private CheckCommand() {}

    public static void main(String[] args) {
        if (args.length == 0 || Arrays.stream(args).anyMatch(argument -> argument.startsWith("-"))) {
            System.err.println("usage: check-history FILE...");
            System.exit(USAGE);
        }
        System.exit(run(Arrays.stream(args).map(Path::of).toList(), System.out));
    }

    /**
     * Checks each history, prints its verdict and a summary, and writes its HTML timeline next to it. Several histories
     * also get a total.
     *
     * @return the exit code of the worst {@link Verdict}, or 65 if none is invalid and a file is not a readable history
     */
    public static int run(List<Path> files, PrintStream out) {
        Summary total = Summary.NONE;
        boolean unreadable = false;
        for (Path file : files) {
            History history;
            try {
                history = HistoryReader.read(file);
            } catch (IOException e) {
                out.println(TextReport.printable(file + ": " + describe(e)));
                unreadable = true;
                continue;
            }
            Result result = Checker.check(history);
            TextReport.lines(file.toString(), history, result).forEach(out::println);
            writeTimeline(file, history, result, out);
            out.println();
            total = total.plus(Summary.of(history, result));
        }
        if (files.size() > 1) {
            out.println("total: " + total.runs() + "; " + total);
        }
        return unreadable && total.worst() != Verdict.INVALID
                ? UNREADABLE
                : total.worst().exitCode();
    }

    private static void writeTimeline(Path file, History history, Result result, PrintStream out) {
        Path page = file.resolveSibling(file.getFileName().toString().replaceFirst("\\.jsonl$", "") + ".html");
        try {
            Files.writeString(page, TimelinePage.render(history, result));
            out.println("  timeline: " + page);
        } catch (IOException e) {
            out.println("  cannot write the timeline " + page + ": " + describe(e));
        }
    }

    private static String describe(IOException error) {
        return switch (error) {
            case NoSuchFileException _ -> "no such file";
            case AccessDeniedException _ -> "permission denied";
            default -> String.valueOf(error.getMessage());
        };
    }
}
