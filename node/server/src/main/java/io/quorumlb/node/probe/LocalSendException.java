package io.quorumlb.node.probe;

import io.quorumlb.net.IpAddress;
import java.io.IOException;
import java.io.Serial;
import java.util.Locale;
import java.util.Objects;

/** A local failure to send: no free file descriptor, no buffer, no route, or the node's firewall. */
final class LocalSendException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    LocalSendException(IpAddress source, IOException cause) {
        this(
                "cannot send from %s: %s"
                        .formatted(source, String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT)),
                cause);
    }

    LocalSendException(String reason, Exception cause) {
        super(reason, cause);
    }

    /** Returns the reason, never null. */
    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
