package io.quorumlb.lbctl.run;

/** The exit status of the process. */
public enum ExitCode {
    /** The command succeeded, or the condition is true. */
    SUCCESS(0),
    /** The cluster responded negatively: not converged, rejected, or not verified in time. */
    FAILURE(1),
    /** The result is unknown: no node responded, too few nodes reported, or a write may or may not have committed. */
    UNKNOWN(2),
    /** The command line is invalid; no request was sent. */
    USAGE(64);

    private final int status;

    ExitCode(int status) {
        this.status = status;
    }

    /** Returns the exit status, 0, 1, 2 or 64. */
    public int status() {
        return status;
    }
}
