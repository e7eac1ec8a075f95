package io.quorumlb.lbctl;

import io.quorumlb.ca.CaException;
import io.quorumlb.lbctl.object.ServiceArguments;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.run.StandardOutput;
import io.quorumlb.lbctl.session.GlobalOptions;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.lbctl.session.WriteCommand;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** The entry point of the quorumlb command-line client. */
final class Lbctl {
    static {
        // picocli would initialize JDBC and all date and time types, for converters that no option uses.
        System.setProperty("picocli.converters.excludes", "java.sql.*,java.time.*");
    }

    private Lbctl() {}

    /**
     * Returns the root command without subcommands. Like the {@linkplain GlobalOptions#specs() global options}, it
     * avoids annotations.
     */
    static CommandLine root(GlobalOptions options) {
        CommandSpec line = CommandSpec.create().name("lbctl");
        line.usageMessage()
                .description("Inspect and manage a quorumlb cluster through any of its nodes.")
                .footer(
                        "# Check every service",
                        "lbctl status",
                        "# Balance a VIP over two servers",
                        "lbctl service create web 192.0.2.50:80 192.0.2.21:8080 192.0.2.22:8080",
                        "# Take a member out of service",
                        "lbctl member drain web/be1",
                        "# Preview a manifest, then apply it",
                        "lbctl diff -f site.yaml",
                        "lbctl apply -f site.yaml");
        options.specs().forEach(line::addOption);
        line.addOption(OptionSpec.builder("-V", "--version")
                .type(boolean.class)
                .versionHelp(true)
                .description("Print the version.")
                .build());
        return new CommandLine(line);
    }

    /** Runs one command and exits with its status. */
    public static void main(String[] args) {
        Console console = Console.ofProcess();
        System.exit(run(args, console));
    }

    /**
     * Runs one command.
     *
     * @param args the arguments, without the program name
     * @return the exit status: 0 success, 1 failure, 2 unknown, 64 usage error
     */
    static int run(String[] args, Console console) {
        if (args.length == 3 && args[0].equals(Completer.COMMAND)) {
            Completer.run(args[1], args[2], console);
            return (console.flush() ? ExitCode.SUCCESS : ExitCode.UNKNOWN).status();
        }
        if (args.length == 0) {
            console.err().print(HelpText.brief(fullCommandLine().getCommandSpec()));
            return ExitCode.USAGE.status();
        }
        int status = runOnce(CommandTree.rewrite(args), console);
        if (console.flush()) {
            return status;
        }
        if (!(console.out() instanceof StandardOutput output && output.isBrokenPipe())) {
            console.printMessage("cannot write to standard output (disk full?); the output is incomplete");
        }
        return status == ExitCode.SUCCESS.status() ? ExitCode.UNKNOWN.status() : status;
    }

    private static int runOnce(String[] args, Console console) {
        List<String> words = List.of(args);
        return CommandTree.containsCommand(args) && Collections.disjoint(words, GlobalOptions.HELP)
                // Parse invalid arguments again with all commands registered, so that the error can list them.
                ? execute(args, console, line -> CommandTree.addNamed(line, args), _ -> runWithAll(args, console))
                : runWithAll(args, console);
    }

    private static int runWithAll(String[] args, Console console) {
        return execute(args, console, CommandTree::addAll, failure -> reportUsageError(failure, console));
    }

    /** Returns the command line with all commands registered, for inspection. */
    static CommandLine fullCommandLine() {
        CommandLine line = root(new GlobalOptions());
        CommandTree.addAll(line);
        return line;
    }

    private static int execute(
            String[] args,
            Console console,
            Consumer<CommandLine> registration,
            ToIntFunction<ParameterException> usageErrorHandler) {
        var options = new GlobalOptions();
        CommandLine line = root(options);
        registration.accept(line);
        var session = new Session(options, console);
        return line.setErr(new PrintWriter(console.err(), true, StandardCharsets.UTF_8))
                .setCaseInsensitiveEnumValuesAllowed(true)
                // A --reason may start with @.
                .setExpandAtFiles(false)
                .setParameterExceptionHandler((failure, _) -> usageErrorHandler.applyAsInt(failure))
                .setExecutionStrategy(parsed -> execute(parsed, session, console))
                .execute(args);
    }

    private static int execute(ParseResult parsed, Session session, Console console) {
        CommandLine last = parsed.asCommandLineList().getLast();
        if (parsed.asCommandLineList().stream().anyMatch(CommandLine::isUsageHelpRequested)) {
            CommandSpec spec = last.getCommandSpec();
            boolean all = parsed.originalArgs().contains(GlobalOptions.HELP_ALL);
            console.out().print(all ? HelpText.of(spec) : HelpText.brief(spec));
            return ExitCode.SUCCESS.status();
        }
        if (parsed.isVersionHelpRequested()) {
            console.out().println("lbctl " + version());
            return ExitCode.SUCCESS.status();
        }
        if (!(last.getCommand() instanceof SessionCommand command)) {
            throw new ParameterException(last, "missing command");
        }
        var given = last.getParseResult();
        boolean dryRun = given.matchedOptionValue(CommandTree.DRY_RUN, false);
        if (command instanceof WriteCommand && dryRun) {
            session.startDryRun();
        }
        if (given.<Object>matchedOptionValue("--wait", Optional.empty()) instanceof Optional<?> wait
                && wait.filter(level -> level == WaitLevel.NONE || level == WaitLevel.COMMITTED)
                        .isPresent()) {
            session.acceptCommit();
        }
        Supplier<ExitCode> work = () -> ServiceArguments.run(command, given, session);
        try {
            return (dryRun ? session.preview(work, ExitCode.FAILURE) : work.get()).status();
        } catch (CommandFailure failure) {
            failure.lines().forEach(console::printMessage);
            return failure.code().status();
        } catch (CaException failure) {
            console.printMessage(String.valueOf(failure.getMessage()));
            return ExitCode.USAGE.status();
        } catch (RuntimeException bug) {
            console.printMessage("internal error: %s; please report it together with the command line".formatted(bug));
            return ExitCode.UNKNOWN.status();
        }
    }

    private static int reportUsageError(ParameterException failure, Console console) {
        console.printMessage(UsageErrors.message(failure));
        CommandSpec command = failure.getCommandLine().getCommandSpec();
        if (failure instanceof UnmatchedArgumentException
                && !command.positionalParameters().isEmpty()) {
            console.printMessage("usage: " + new CommandHelp(command).synopsis());
        }
        console.printMessage("run '%s --help' for usage".formatted(command.qualifiedName()));
        return ExitCode.USAGE.status();
    }

    /** Returns the version from the jar manifest. */
    private static String version() {
        return Optional.ofNullable(Lbctl.class.getPackage().getImplementationVersion())
                .orElse("development");
    }
}
