package io.quorumlb.node.cli;

import io.quorumlb.node.config.ConfigurationException;
import io.quorumlb.node.probe.ProbeTlsPolicy;
import io.quorumlb.node.runtime.Node;
import io.quorumlb.text.Suggestions;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** The entry point of {@code lbnode}: parses the command line and maps failures to exit codes. */
final class Main {
    private static final int HELP_WIDTH = 100;

    private Main() {}

    public static void main(String[] arguments) {
        ProbeTlsPolicy.install();
        int exit = run(List.of(arguments), Environment.ofProcess());
        System.out.flush();
        System.exit(exit);
    }

    /** Runs a command line and returns the exit code. */
    static int run(List<String> arguments, Environment environment) {
        PrintStream err = environment.err();
        try {
            // A service manager passes only a path. Building the parser would delay each restart of the controller.
            boolean onlyPath = arguments.size() == 1 && arguments.getFirst().startsWith("/");
            NodeCommand selected =
                    onlyPath ? RunCommand.of(Path.of(arguments.getFirst())) : parse(commandLine(), arguments);
            return selected.run(environment).status();
        } catch (IllegalArgumentException e) {
            String command = arguments.stream()
                    .limit(1)
                    .filter(commandLine().getSubcommands()::containsKey)
                    .map(name -> name + " ")
                    .collect(Collectors.joining());
            err.printf("lbnode: %s%nRun 'lbnode %s--help' for usage.%n", e.getMessage(), command);
            return ExitCode.USAGE.status();
        } catch (ConfigurationException e) {
            err.println("lbnode: " + e.getMessage());
            return ExitCode.USAGE.status();
        } catch (IOException e) {
            err.println("lbnode: " + describe(e));
            return ExitCode.FAILED.status();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            err.println("lbnode: interrupted");
            return ExitCode.FAILED.status();
        }
    }

    /** Returns a parser for one command line. Its help lists commands and examples before options. */
    static CommandLine commandLine() {
        var root = new CommandLine(new RunCommand());
        for (CommandLine command : root.getSubcommands().values()) {
            switch (command.<Object>getCommand()) {
                case InitCommand _ -> InitFlag.addOptions(command.getCommandSpec(), Set.of());
                case JoinCommand _ -> InitFlag.addOptions(command.getCommandSpec(), JoinCommand.FROM_OFFER);
                default -> {}
            }
            addHeadings(command);
        }
        addHeadings(root);
        Map<String, String> exitCodes = new LinkedHashMap<>();
        for (ExitCode code : ExitCode.values()) {
            exitCodes.put(Integer.toString(code.status()), code.description());
        }
        root.getCommandSpec()
                .usageMessage()
                .exitCodeListHeading("%nExit codes:%n")
                .exitCodeList(exitCodes);
        return root.setHelpSectionKeys(List.of(
                        UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING,
                        UsageMessageSpec.SECTION_KEY_SYNOPSIS,
                        UsageMessageSpec.SECTION_KEY_DESCRIPTION_HEADING,
                        UsageMessageSpec.SECTION_KEY_DESCRIPTION,
                        UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING,
                        UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                        UsageMessageSpec.SECTION_KEY_FOOTER_HEADING,
                        UsageMessageSpec.SECTION_KEY_FOOTER,
                        UsageMessageSpec.SECTION_KEY_PARAMETER_LIST_HEADING,
                        UsageMessageSpec.SECTION_KEY_PARAMETER_LIST,
                        UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING,
                        UsageMessageSpec.SECTION_KEY_OPTION_LIST,
                        UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST_HEADING,
                        UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST))
                .setUsageHelpWidth(HELP_WIDTH)
                .setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true)
                // A cluster may be called "dev".
                .setAllowSubcommandsAsOptionParameters(true);
    }

    private static void addHeadings(CommandLine command) {
        command.getCommandSpec()
                .usageMessage()
                .abbreviateSynopsis(true)
                .sortOptions(false)
                .descriptionHeading("%n")
                .commandListHeading("%nCommands:%n")
                .footerHeading("%nExamples:%n")
                .parameterListHeading("%nArguments:%n")
                .optionListHeading("%nOptions:%n");
    }

    /**
     * Returns the command that the arguments select.
     *
     * @throws IllegalArgumentException if they cannot be parsed
     */
    static NodeCommand parse(CommandLine root, List<String> arguments) {
        Map<String, CommandLine> subcommands = root.getSubcommands();
        // Help is printed even for an incomplete line, such as "lbnode init --nodes --help".
        if (arguments.contains("--help") || arguments.contains("-h")) {
            return help(arguments.stream()
                    .filter(subcommands::containsKey)
                    .findFirst()
                    .map(subcommands::get)
                    .orElse(root));
        }
        // Only the first argument selects a command: "lbnode --check setup" checks a file and sets up nothing.
        if (!arguments.isEmpty() && !subcommands.containsKey(arguments.getFirst())) {
            List.copyOf(subcommands.keySet()).forEach(root.getCommandSpec()::removeSubcommand);
        }
        ParseResult parsed;
        try {
            parsed = root.parseArgs(arguments.toArray(String[]::new));
        } catch (UnmatchedArgumentException e) {
            throw new IllegalArgumentException(describe(e), e);
        } catch (ParameterException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        List<CommandLine> commands = parsed.asCommandLineList();
        CommandLine last = commands.getLast();
        if (commands.stream().anyMatch(CommandLine::isUsageHelpRequested)) {
            return help(last);
        }
        if (commands.stream().anyMatch(CommandLine::isVersionHelpRequested)) {
            return print("lbnode %s%n".formatted(Node.version().orElse("development")));
        }
        return last.getCommand();
    }

    private static NodeCommand help(CommandLine command) {
        return print(command.getUsageMessage(CommandLine.Help.Ansi.OFF));
    }

    private static NodeCommand print(String text) {
        return environment -> {
            environment.out().print(text);
            return ExitCode.OK;
        };
    }

    /** The message of these file system errors is only a path. */
    private static String describe(IOException failure) {
        return switch (failure) {
            case AccessDeniedException _ -> failure.getMessage() + ": permission denied";
            case NoSuchFileException _ -> failure.getMessage() + ": no such file or directory";
            case FileAlreadyExistsException _ -> failure.getMessage() + ": a file of that name is in the way";
            default -> String.valueOf(failure.getMessage());
        };
    }

    private static String describe(UnmatchedArgumentException failure) {
        String argument = failure.getUnmatched().getFirst();
        if (!argument.startsWith("-")) {
            return "unexpected argument '%s'".formatted(argument);
        }
        Set<String> options =
                failure.getCommandLine().getCommandSpec().optionsMap().keySet();
        return "unknown option '%s'%s"
                .formatted(
                        argument,
                        Suggestions.closest(argument.split("=", 2)[0], options)
                                .map("; did you mean '%s'?"::formatted)
                                .orElse(""));
    }
}
