package io.quorumlb.ovs.unixctl;

import java.io.Serial;
import java.util.Objects;

/** A call to the control socket failed; the message names the call and the reason. */
public final class UnixControlException extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    private final boolean rejected;

    /** Creates an exception without a cause. */
    public UnixControlException(String message) {
        super(message);
        this.rejected = false;
    }

    UnixControlException(String message, Throwable cause) {
        super(message, cause);
        this.rejected = false;
    }

    private UnixControlException(String message, boolean rejected) {
        super(message);
        this.rejected = rejected;
    }

    static UnixControlException rejection(String message) {
        return new UnixControlException(message, true);
    }

    /** Returns true if the daemon rejected the command. The connection remains usable. */
    public boolean rejected() {
        return rejected;
    }

    /** Returns the reason, never null. */
    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
