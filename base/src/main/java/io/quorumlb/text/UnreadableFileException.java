package io.quorumlb.text;

import java.io.IOException;

/** A file cannot be read or decoded. The message gives the reason and the remedy, but not the file name. */
public final class UnreadableFileException extends IOException {
    private static final long serialVersionUID = 1L;

    UnreadableFileException(String reason) {
        super(reason);
    }

    /** Returns the reason, which is meant to follow "FILE: ". */
    public String reason() {
        return String.valueOf(getMessage());
    }
}
