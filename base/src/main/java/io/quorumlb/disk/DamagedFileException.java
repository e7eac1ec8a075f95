package io.quorumlb.disk;

import java.io.IOException;
import java.nio.file.Path;

/** Stored data is corrupt or missing. The message names the file. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1L;

    public DamagedFileException(String message) {
        super(message);
    }

    /** Reports the offset of the first byte or record that cannot be right. */
    public DamagedFileException(Path file, long offset) {
        this("%s is damaged at byte %d".formatted(file, offset));
    }
}
