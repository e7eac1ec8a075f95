package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.net.Cidr;
import io.quorumlb.net.PrefixSet;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that takes prefixes after a list's name, and from files. */
abstract class PrefixListCommand implements WriteCommand {
    private static final int FILE_BYTES_MAX = 8 << 20;

    @Parameters(
            index = "1..*",
            paramLabel = "PREFIX",
            description =
                    "Networks, addresses or ranges, for example 192.0.2.0/24, 192.0.2.0/255.255.255.0, 2001:db8::1 or 192.0.2.10-192.0.2.20.")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description =
                    "Read prefixes from a file, or from standard input with '-'. Lines, spaces or commas separate them, and '#' starts a comment. A CSV file with other columns needs a header. Repeatable.")
    private List<String> files = new ArrayList<>();

    /** Returns the prefixes; empty only if the command has neither arguments nor files. */
    List<String> prefixes() {
        List<Cidr> prefixes = new ArrayList<>();
        try {
            // The shell splits an address from its mask.
            prefixes.addAll(PrefixNotation.parse(String.join(" ", arguments)));
        } catch (PrefixNotation.UnknownWordException e) {
            throw new CommandFailure(
                    ExitCode.USAGE, "PREFIX: %s; to read a file, use --file".formatted(e.getMessage()));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "PREFIX: " + e.getMessage());
        }
        if (arguments.stream().anyMatch(argument -> argument.matches("[\\h,;]*|,.*|.*,,.*"))) {
            throw new CommandFailure(ExitCode.USAGE, "PREFIX: an entry is empty; is a shell variable unset?");
        }
        files.forEach(file -> prefixes.addAll(read(new InputFile("--file", file))));
        return PrefixSet.of(prefixes).texts();
    }

    /** Rejects a file without prefixes: it is usually a failed download, which would empty a deny list. */
    private static List<Cidr> read(InputFile file) {
        List<Cidr> prefixes;
        try {
            prefixes = PrefixFile.parse(file.commentedText(FILE_BYTES_MAX));
        } catch (IllegalArgumentException e) {
            throw file.invalid(String.valueOf(e.getMessage()));
        }
        if (prefixes.isEmpty()) {
            throw file.invalid("contains no prefix; to empty a list, use 'lbctl prefix-list set NAME --clear'");
        }
        return prefixes;
    }
}
