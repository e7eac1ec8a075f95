package io.quorumlb.node.probe;

import java.io.IOException;
import java.io.Serial;
import java.io.UncheckedIOException;
import java.util.Objects;

/** What a monitor trusts cannot be read on this node: no member is to blame. */
final class TrustException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    TrustException(UncheckedIOException cause) {
        super("cannot read the authorities that the monitor trusts: " + cause.getMessage(), cause);
    }

    /** Returns the reason, never null. */
    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
