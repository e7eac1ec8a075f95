package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.ExitCode;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class HelpTest {
    /** Matches the arguments of an example, up to a redirection or the end of a process substitution. */
    private static final Pattern EXAMPLE = Pattern.compile("(?:source <\\()?lbctl ([^>)]+?)(?: > \\S+|\\))?");

    private final CommandLine lbctl = Lbctl.fullCommandLine().setCaseInsensitiveEnumValuesAllowed(true);

    /** Returns a command and all commands below it. */
    static Stream<CommandHelp> tree(CommandHelp command) {
        return Stream.concat(Stream.of(command), command.subcommands().stream().flatMap(HelpTest::tree));
    }

    private Stream<CommandHelp> commands() {
        return tree(new CommandHelp(lbctl.getCommandSpec()));
    }

    @Test
    void everyCommandHasAnExampleAndAllExamplesParse() {
        commands().forEach(command -> {
            List<String> called = command.examples().stream()
                    .filter(line -> !line.startsWith("# "))
                    .map(this::parse)
                    .toList();
            assertTrue(
                    called.stream().anyMatch(name -> (name + " ").startsWith(command.name() + " ")),
                    command.name() + " has no example");
        });
    }

    /** Parses an example and returns the name of the command that it runs. */
    private String parse(String example) {
        Matcher arguments = EXAMPLE.matcher(example);
        assertTrue(arguments.matches(), example);
        CommandLine last = lbctl.parseArgs(ShellWords.split(arguments.group(1)).toArray(String[]::new))
                .asCommandLineList()
                .getLast();
        assertTrue(last.getSubcommands().isEmpty(), example);
        return last.getCommandSpec().qualifiedName();
    }

    @Test
    void helpFitsTheTerminalAndEndsWithTheGlobalOptions() {
        commands().forEach(command -> {
            List<String> lines = HelpText.of(command.spec()).lines().toList();
            assertEquals(
                    List.of(),
                    lines.stream()
                            .filter(line -> line.length() > Page.COLUMNS || line.contains("%%"))
                            .toList(),
                    command.name());
            List<String> headings =
                    lines.stream().filter(line -> line.matches("\\S.*:")).toList();
            assertTrue(headings.getLast().startsWith("Global options"), command.name());
        });
    }

    @Test
    void everyArgumentIsDescribed() {
        commands()
                .forEach(command -> Stream.concat(command.arguments().stream(), command.options().stream())
                        .forEach(item -> assertTrue(item.description().endsWith("."), command.name() + " " + item)));
    }

    @ParameterizedTest
    @CsvSource({
        "--help, help-brief.txt",
        "--help-all, help.txt",
        "segment --help, help-group.txt",
        "help segment create --help-all, help-command.txt"
    })
    void helpListsCommandsAndExamplesBeforeOptions(String line, String golden) {
        CommandResult.line(line).endsWith(ExitCode.SUCCESS).writesGolden(golden);
    }

    @Test
    void briefHelpFitsOneScreen() {
        assertEquals(
                List.of(),
                commands()
                        .map(command -> HelpText.brief(command.spec()))
                        .filter(help -> help.lines().count() > HelpText.LINES
                                || help.lines().anyMatch(line -> line.length() > Page.COLUMNS))
                        .toList());
    }

    @Test
    void rareOptionsAreBehindHelpAll() {
        String brief = CommandResult.line("service create --help").out();
        assertTrue(brief.contains("\n  --forwarding ") && !brief.contains("--tunnel-key"), brief);
        assertTrue(CommandResult.line("service create --help-all").out().contains("--tunnel-key"));
    }
}
