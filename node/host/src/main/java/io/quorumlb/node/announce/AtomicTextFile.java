package io.quorumlb.node.announce;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/**
 * A short text file that is replaced atomically.
 *
 * @param path a file in a writable directory
 */
record AtomicTextFile(Path path) {
    /** Returns the content; empty if there is no such file. */
    Optional<String> read() throws IOException {
        try {
            return Optional.of(Files.readString(path));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /** Replaces the content. */
    void write(String content) throws IOException {
        Path temporary = path.resolveSibling(path.getFileName() + ".new");
        Files.writeString(temporary, content);
        Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Replaces the content if it differs. */
    void ensure(String content) throws IOException {
        if (!read().equals(Optional.of(content))) {
            write(content);
        }
    }
}
