package io.quorumlb.consensus.raft;

import java.io.IOException;

/** Stored Raft data is corrupt or missing. The message names the file. */
final class DamagedLogException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedLogException(String message) {
        super(message);
    }
}
