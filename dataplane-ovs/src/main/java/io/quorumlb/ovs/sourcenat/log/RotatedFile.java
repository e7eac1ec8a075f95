package io.quorumlb.ovs.sourcenat.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Appends to a file, and renames a full one to {@code FILE.1}, that one to {@code FILE.2}, and so on. Each write opens the
 * file, so another program may move or delete it at any time.
 */
public final class RotatedFile implements LogDestination {
    /** The addresses of clients are personal data. */
    private static final FileAttribute<?> FILE_MODE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----"));

    private static final FileAttribute<?> DIRECTORY_MODE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-x---"));
    private static final Set<StandardOpenOption> APPEND = Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND);

    private final Path file;
    private final long bytesMax;
    private final int files;

    /** The last write has succeeded, so the directory exists and the file ends with a whole line. */
    private boolean intact;

    /**
     * Creates the destination, without touching the disk.
     *
     * @param bytesMax the size at which the file is rotated
     * @param files the number of files to keep, including the current one
     */
    public RotatedFile(Path file, long bytesMax, int files) {
        this.file = file;
        this.bytesMax = bytesMax;
        this.files = files;
    }

    @Override
    public void write(ByteBuffer lines) throws IOException {
        if (!intact) {
            repair();
        }
        intact = false;
        // A device, a pipe or a symbolic link is never renamed.
        if (append(lines) >= bytesMax && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            rotate();
        }
        intact = true;
    }

    /** Returns the file's new size. A full disk would leave a part of the lines, so a failure removes them. */
    private long append(ByteBuffer lines) throws IOException {
        try (FileChannel channel = FileChannel.open(file, APPEND, FILE_MODE)) {
            long size = channel.size();
            try {
                while (lines.hasRemaining()) {
                    channel.write(lines);
                }
            } catch (IOException failed) {
                if (channel.size() > size) {
                    channel.truncate(size);
                }
                throw failed;
            }
            return channel.size();
        }
    }

    /** Ends a line that a crash has cut off, so that it does not spoil the next one. */
    private void repair() throws IOException {
        Path directory = file.getParent();
        if (directory != null && !Files.isDirectory(directory)) {
            Files.createDirectories(directory, DIRECTORY_MODE);
        }
        if (Files.isRegularFile(file) && Files.size(file) > 0) {
            ByteBuffer last = ByteBuffer.allocate(1);
            try (FileChannel channel = FileChannel.open(file)) {
                channel.read(last, channel.size() - 1);
            }
            if (last.get(0) != '\n') {
                var _ = append(ByteBuffer.wrap(new byte[] {'\n'}));
            }
        }
    }

    private void rotate() throws IOException {
        Files.deleteIfExists(numbered(files - 1));
        for (int number = files - 2; number >= 0; number--) {
            if (Files.exists(numbered(number))) {
                Files.move(numbered(number), numbered(number + 1), StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    private Path numbered(int number) {
        return number == 0 ? file : file.resolveSibling(file.getFileName() + "." + number);
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
