package io.quorumlb.node.probe;

import java.io.IOException;
import java.io.Serial;
import java.util.Objects;

/** A local failure to read a monitor's trusted CAs or client certificate. It does not count against the member. */
final class TlsSetupException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    TlsSetupException(String message) {
        super(message);
    }

    TlsSetupException(String message, Exception cause) {
        super(message, cause);
    }

    /** Returns the reason, never null. */
    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
