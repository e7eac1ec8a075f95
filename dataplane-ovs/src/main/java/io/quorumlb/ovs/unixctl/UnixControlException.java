package io.quorumlb.ovs.unixctl;

import java.io.Serial;
import java.util.Objects;

/** A call to the control socket failed; the message names the call and the reason. */
public final class UnixControlException extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    private final boolean refused;

    /** Creates an exception without a cause. */
    public UnixControlException(String message) {
        super(message);
        this.refused = false;
    }

    UnixControlException(String message, Throwable cause) {
        super(message, cause);
        this.refused = false;
    }

    private UnixControlException(String message, boolean refused) {
        super(message);
        this.refused = refused;
    }

    static UnixControlException refusal(String message) {
        return new UnixControlException(message, true);
    }

    /** Returns true if the daemon rejected the command. The connection remains usable. */
    public boolean refused() {
        return refused;
    }

    /** Returns the reason, never null. */
    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
