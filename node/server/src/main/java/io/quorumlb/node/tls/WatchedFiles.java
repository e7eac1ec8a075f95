package io.quorumlb.node.tls;

import io.quorumlb.text.Pem;
import io.quorumlb.text.TextFile;
import io.quorumlb.text.UnreadableFileException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;

/** A group of files whose content is checked for changes. Not thread-safe. */
public final class WatchedFiles {

    private final List<Path> files;
    private byte[] seen = new byte[0];

    public WatchedFiles(List<Path> files) {
        this.files = List.copyOf(files);
    }

    /** Returns true if the content, or the read error, has changed since the last check. */
    public boolean changed() {
        byte[] now;
        try {
            now = digest(contents());
        } catch (IOException e) {
            now = digest(List.of(String.valueOf(e.getMessage()).getBytes(StandardCharsets.UTF_8)));
        }
        boolean changed = !MessageDigest.isEqual(now, seen);
        seen = now;
        return changed;
    }

    /**
     * Reads the files.
     *
     * @throws IOException naming the unreadable file
     */
    public List<byte[]> read() throws IOException {
        List<byte[]> contents = contents();
        seen = digest(contents);
        return contents;
    }

    /** Returns the files that are world-readable. */
    public static List<Path> worldReadable(List<Path> files) {
        return files.stream().filter(WatchedFiles::worldReadable).toList();
    }

    private static boolean worldReadable(Path file) {
        try {
            return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException | UnsupportedOperationException _) {
            // The code that reads the file reports the error.
            return false;
        }
    }

    private List<byte[]> contents() throws IOException {
        List<byte[]> contents = new ArrayList<>();
        for (Path file : files) {
            contents.add(content(file));
        }
        return contents;
    }

    private static byte[] content(Path file) throws IOException {
        try {
            return TextFile.bytes(file, Pem.FILE_BYTES_MAX);
        } catch (UnreadableFileException e) {
            throw new IOException("%s: %s".formatted(file, e.reason()), e);
        }
    }

    private static byte[] digest(List<byte[]> contents) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (byte[] content : contents) {
                digest.update(MessageDigest.getInstance("SHA-256").digest(content));
            }
            return digest.digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
