package io.quorumlb.backup;

import java.io.IOException;

/** A backup file is invalid or cannot be decrypted. The message gives the problem and the remedy. */
public final class BackupException extends IOException {
    private static final long serialVersionUID = 1;

    BackupException(String message) {
        super(message);
    }
}
