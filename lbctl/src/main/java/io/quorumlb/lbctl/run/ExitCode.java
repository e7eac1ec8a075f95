package io.quorumlb.lbctl.run;

/** The exit status of the process. */
public enum ExitCode {
    SUCCESS(0, "The command succeeded, or the condition is true."),
    FAILURE(1, "The request was rejected, the condition is false, or a change was not verified in time."),
    UNKNOWN(
            2,
            "The result is unknown: no node responded, too few nodes reported, or a write may or may not have committed."),
    USAGE(64, "The command line is invalid.");

    private final int status;
    private final String meaning;

    ExitCode(int status, String meaning) {
        this.status = status;
        this.meaning = meaning;
    }

    /** Returns the exit status, 0, 1, 2 or 64. */
    public int status() {
        return status;
    }

    /** Returns the description for the help. */
    public String meaning() {
        return meaning;
    }
}
