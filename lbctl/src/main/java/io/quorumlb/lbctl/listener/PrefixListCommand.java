package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.net.Cidr;
import io.quorumlb.net.PrefixSet;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that takes prefixes after a list's name, and from files. */
abstract class PrefixListCommand implements SessionCommand {
    private static final int FILE_BYTES_MAX = 8 << 20;
    private static final Pattern COMMENT = Pattern.compile("#|//");
    private static final Pattern ENTRY = Pattern.compile("[^\\h,;\"\\uFEFF]+");

    /** A semicolon starts a comment in block list feeds, but spreadsheets separate addresses with it. */
    private static final Pattern SEMICOLON_COMMENT =
            Pattern.compile("^\\h*;|;(?![\\h\";]*(\\d+\\.\\d+\\.\\d+\\.|\\p{XDigit}{0,4}:\\p{XDigit}{0,4}:))");

    @Parameters(
            index = "1..*",
            paramLabel = "PREFIX",
            description = "Networks or addresses, for example 192.0.2.0/24 or 2001:db8::1.")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description =
                    "Read prefixes from a file, or from standard input with '-'. Lines, spaces or commas separate them, and '#' starts a comment. Repeatable.")
    private List<String> files = new ArrayList<>();

    /** Returns the prefixes; empty only if the command has neither arguments nor files. */
    List<String> prefixes() {
        List<Cidr> prefixes = new ArrayList<>();
        for (String argument : arguments) {
            try {
                Stream.of(argument.split(",", -1)).map(Cidr::parse).forEach(prefixes::add);
            } catch (IllegalArgumentException e) {
                throw new CommandFailure(
                        ExitCode.USAGE, "PREFIX: %s; to read a file, use --file".formatted(e.getMessage()));
            }
        }
        files.forEach(file -> prefixes.addAll(read(new InputFile("--file", file))));
        return PrefixSet.of(prefixes).texts();
    }

    /** Rejects a file without prefixes: it is usually a failed download, which would empty a deny list. */
    private static List<Cidr> read(InputFile file) {
        List<Cidr> prefixes = new ArrayList<>();
        List<String> lines = file.text(FILE_BYTES_MAX).lines().toList();
        for (int index = 0; index < lines.size(); index++) {
            String content = SEMICOLON_COMMENT.split(COMMENT.split(lines.get(index), 2)[0], 2)[0];
            try {
                ENTRY.matcher(content).results().forEach(entry -> prefixes.add(Cidr.parse(entry.group())));
            } catch (IllegalArgumentException e) {
                throw file.invalid("line %d: %s".formatted(index + 1, e.getMessage()));
            }
        }
        if (prefixes.isEmpty()) {
            throw file.invalid("contains no prefix; to empty a list, use 'lbctl prefix-list set NAME --clear'");
        }
        return prefixes;
    }
}
