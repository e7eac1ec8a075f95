package io.quorumlb.node.probe;

import java.io.IOException;
import java.io.Serial;
import java.io.UncheckedIOException;
import java.util.Objects;

/** A local failure to read a monitor's trusted CAs. It does not count against the member. */
final class TrustException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    TrustException(UncheckedIOException cause) {
        super("cannot read the monitor's trusted CAs: " + cause.getMessage(), cause);
    }

    /** Returns the reason, never null. */
    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
