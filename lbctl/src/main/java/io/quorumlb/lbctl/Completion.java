package io.quorumlb.lbctl;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints a shell completion script. The script knows no commands: it gets all candidates from {@link Completer}. */
@Command(
        description = {
            "Print a shell completion script. It completes commands, options and the names of pools, members, listeners,"
                    + " load balancers, segments, nodes and contexts.",
            "Names come from the cluster that the command line selects. If no node responds within 2s (or --timeout), no"
                    + " names are offered and no error is printed."
        },
        footer = {
            "# Enable completion in bash (the packages install it already)",
            "source <(lbctl completion bash)",
            "# Enable completion in zsh",
            "source <(lbctl completion zsh)"
        })
final class Completion implements SessionCommand {
    /**
     * Passes the raw line, because bash splits its words at ':' and '='. The line is never evaluated.
     */
    private static final String BASH_SCRIPT = """
            # Bash completion for lbctl.
            _complete_lbctl() {
                local candidate
                COMPREPLY=()
                while IFS= read -r candidate; do
                    case $candidate in
                        :files) compopt -o default; continue ;;
                        */) compopt -o nospace ;;
                    esac
                    COMPREPLY+=("$candidate")
                done < <("${1/#\\~/$HOME}" __complete "${COMP_LINE:0:COMP_POINT}" "$2" < /dev/null 2> /dev/null)
            }
            complete -F _complete_lbctl lbctl
            """;

    private static final String ZSH_SCRIPT = """
            #compdef lbctl
            _lbctl() {
                local candidate line="${words[1,CURRENT-1]} $PREFIX"
                compset -P '-*='
                for candidate in ${(f)"$("${words[1]/#\\~/$HOME}" __complete "$line" "$PREFIX" < /dev/null 2> /dev/null)"}; do
                    case $candidate in
                        :files) _files ;;
                        */) compadd -S '' -- "$candidate" ;;
                        *) compadd -- "$candidate" ;;
                    esac
                done
            }
            if [[ $funcstack[1] == _lbctl ]]; then
                _lbctl "$@"
            else
                (( $+functions[compdef] )) || { autoload -U compinit && compinit; }
                compdef _lbctl lbctl
            fi
            """;

    /** The supported shells. */
    enum Shell {
        BASH,
        ZSH;

        /** Returns the name as typed on the command line. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Parameters(paramLabel = "SHELL", description = "Shell: bash or zsh.")
    private Shell shell = Shell.BASH;

    @Override
    public ExitCode run(Session session) {
        session.printRaw(
                switch (shell) {
                    case BASH -> BASH_SCRIPT;
                    case ZSH -> ZSH_SCRIPT;
                });
        return ExitCode.SUCCESS;
    }
}
