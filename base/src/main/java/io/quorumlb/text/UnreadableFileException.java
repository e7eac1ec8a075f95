package io.quorumlb.text;

import java.io.IOException;

/** A file that cannot be taken as it is; the message says why and what to do, but not which file. */
public final class UnreadableFileException extends IOException {
    private static final long serialVersionUID = 1L;

    UnreadableFileException(String why) {
        super(why);
    }

    /** Returns why, to go on "FILE: ". */
    public String why() {
        return String.valueOf(getMessage());
    }
}
