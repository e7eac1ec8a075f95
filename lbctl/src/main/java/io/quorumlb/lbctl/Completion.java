package io.quorumlb.lbctl;

import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints a shell completion script. */
@Command(
        description = {
            "Print a shell completion script.",
            "zsh runs the same script through its bash completion support."
        })
final class Completion implements SessionCommand {
    /** The supported shells. */
    enum Shell {
        BASH,
        ZSH;

        /** Returns the name as typed on the command line. */
        @Override
        public String toString() {
            return EnumNames.lower(name());
        }
    }

    private final Supplier<CommandLine> fullCommandLine;

    @Parameters(paramLabel = "SHELL", description = "Shell: bash or zsh.")
    private Shell shell = Shell.BASH;

    /**
     * Creates the command.
     *
     * @param fullCommandLine builds the command line with all commands; called only when the command runs
     */
    Completion(Supplier<CommandLine> fullCommandLine) {
        this.fullCommandLine = fullCommandLine;
    }

    @Override
    public ExitCode run(Session session) {
        String script = AutoComplete.bash("lbctl", fullCommandLine.get());
        session.printRaw(
                switch (shell) {
                    case BASH -> script;
                    // zsh needs this first line to autoload the file.
                    case ZSH -> "#compdef lbctl\n" + script;
                });
        return ExitCode.SUCCESS;
    }
}
