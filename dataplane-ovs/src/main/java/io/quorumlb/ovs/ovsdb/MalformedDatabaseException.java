package io.quorumlb.ovs.ovsdb;

import java.io.Serial;

/** The database sent a message that violates RFC 7047 or exceeds a size limit. */
final class MalformedDatabaseException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    MalformedDatabaseException(String message) {
        super(message);
    }
}
