package io.quorumlb.lbctl.run;

import java.util.List;
import java.util.Optional;

/** Ends a command with an error message and an exit code. Never printed as a stack trace. */
public final class CommandFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ExitCode code;
    private final transient List<String> lines;
    private final transient Optional<Rejection> rejection;

    /**
     * Creates a failure.
     *
     * @param code the exit code
     * @param message the cause and the next step
     */
    public CommandFailure(ExitCode code, String message) {
        this(code, List.of(message));
    }

    /** Creates a failure with a multi-line message. */
    public CommandFailure(ExitCode code, List<String> lines) {
        this(code, lines, Optional.empty());
    }

    private CommandFailure(ExitCode code, List<String> lines, Optional<Rejection> rejection) {
        super(String.join("\n", lines), null, false, false);
        this.code = code;
        this.lines = List.copyOf(lines);
        this.rejection = rejection;
    }

    /** Returns a copy with the error details from the node. */
    public CommandFailure withRejection(Rejection details) {
        return new CommandFailure(code, lines, Optional.of(details));
    }

    /** Returns a copy with another exit code. */
    public CommandFailure withCode(ExitCode other) {
        return new CommandFailure(other, lines, rejection);
    }

    /** Returns the details, if a node rejected the request and sent them. */
    public Optional<Rejection> rejection() {
        return rejection;
    }

    /** Returns the lines to print. */
    public List<String> lines() {
        return lines;
    }

    /** Returns the exit code. */
    public ExitCode code() {
        return code;
    }

    /** Returns the message: the cause and the next step. */
    public String message() {
        return String.valueOf(getMessage());
    }
}
