package io.quorumlb.backup;

import java.io.IOException;

/** A file that is no good backup; the message is a sentence for people: what is wrong with it, and what to do. */
public final class BackupException extends IOException {
    private static final long serialVersionUID = 1;

    BackupException(String message) {
        super(message);
    }
}
