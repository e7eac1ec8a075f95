package io.quorumlb.lbctl.file;

import com.google.protobuf.ByteString;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Writes a group of related files. Each file appears atomically, and only after the content of all files is on disk.
 */
public final class AtomicFiles {
    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY_DIRECTORY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private AtomicFiles() {}

    /** The users who may read a file besides its owner. */
    public enum Readers {
        /** No other user; a replaced file keeps its group's read permission. */
        NONE("rw-------"),
        /** All users of the host. */
        ALL("rw-r--r--");

        private final String permissions;

        Readers(String permissions) {
            this.permissions = permissions;
        }

        Set<PosixFilePermission> permissions() {
            return PosixFilePermissions.fromString(permissions);
        }
    }

    /** The treatment of a file that already exists. */
    public enum Existing {
        /** Fail without writing any file. */
        KEPT,
        /** Replace the file and keep its owner and group. */
        REPLACED
    }

    /** A file to write. Missing directories are created with access for the owner only. */
    public record NewFile(Path file, ByteString content, Readers readers) {
        /** Creates a file with UTF-8 text. */
        public NewFile(Path file, String text, Readers readers) {
            this(file, ByteString.copyFromUtf8(text), readers);
        }

        /** Returns the content as text. */
        public String text() {
            return content.toStringUtf8();
        }
    }

    /**
     * Writes the files in order.
     *
     * @throws CommandFailure if a file already exists or cannot be written
     */
    public static void write(List<NewFile> files, Existing existing) {
        if (existing == Existing.KEPT) {
            files.forEach(file -> requireAbsent(file.file()));
        }
        SortedMap<Path, Path> staged = new TreeMap<>();
        try {
            for (NewFile file : files) {
                runOrFail(file.file(), () -> staged.put(file.file(), writeTemporary(file)));
            }
            for (NewFile file : files) {
                Path written = Objects.requireNonNull(staged.get(file.file()));
                runOrFail(file.file(), () -> move(written, file.file(), existing));
            }
        } finally {
            staged.forEach((file, written) -> runOrFail(file, () -> Files.deleteIfExists(written)));
        }
    }

    /** Returns true if the file exists with exactly this content. */
    public static boolean existsWithSameContent(NewFile file) {
        try {
            return Files.isRegularFile(file.file())
                    && ByteString.copyFrom(Files.readAllBytes(file.file())).equals(file.content());
        } catch (IOException _) {
            // The subsequent write reports the error.
            return false;
        }
    }

    /**
     * Checks that a file does not exist, so that a caller can fail before expensive work.
     *
     * @throws CommandFailure if the file exists
     */
    public static void requireAbsent(Path file) {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandFailure(ExitCode.FAILURE, "%s already exists; nothing was written".formatted(file));
        }
    }

    private interface IoAction {
        void run() throws IOException;
    }

    private static void runOrFail(Path file, IoAction action) {
        try {
            action.run();
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "cannot write %s: %s"
                            .formatted(file, describe(e).lines().findFirst().orElse("")));
        }
    }

    private static Path writeTemporary(NewFile file) throws IOException {
        Path target = file.file().toAbsolutePath();
        Path directory = Objects.requireNonNull(target.getParent(), "a file has a parent directory");
        if (!Files.isDirectory(directory)) {
            DurableFiles.createDirectories(directory, OWNER_ONLY_DIRECTORY);
        }
        Path written = Files.createTempFile(
                directory,
                "." + target.getFileName(),
                ".new",
                PosixFilePermissions.asFileAttribute(Readers.NONE.permissions()));
        try {
            DurableFiles.write(written, file.content().toByteArray());
            setPermissions(written, target, file.readers());
            DurableFiles.force(written);
        } catch (IOException e) {
            Files.deleteIfExists(written);
            throw e;
        }
        return written;
    }

    /** Keeps the owner, group and group read permission of the replaced file, for example for a node's group. */
    private static void setPermissions(Path written, Path target, Readers readers) throws IOException {
        Set<PosixFilePermission> permissions = readers.permissions();
        if (Files.isRegularFile(target)) {
            PosixFileAttributes before = Files.readAttributes(target, PosixFileAttributes.class);
            PosixFileAttributeView view = Files.getFileAttributeView(written, PosixFileAttributeView.class);
            PosixFileAttributes now = view.readAttributes();
            if (!now.group().equals(before.group())) {
                view.setGroup(before.group());
            }
            if (!now.owner().equals(before.owner())) {
                view.setOwner(before.owner());
            }
            if (before.permissions().contains(PosixFilePermission.GROUP_READ)) {
                permissions.add(PosixFilePermission.GROUP_READ);
            }
        }
        Files.setPosixFilePermissions(written, permissions);
    }

    private static void move(Path written, Path target, Existing existing) throws IOException {
        if (existing == Existing.REPLACED) {
            DurableFiles.move(written, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } else {
            DurableFiles.move(written, target);
        }
    }

    /** Describes an error; the message of these exceptions is often only the path. */
    private static String describe(IOException e) {
        return switch (e) {
            case AccessDeniedException denied -> "permission denied: " + denied.getFile();
            case FileAlreadyExistsException exists -> exists.getFile() + " is not a directory";
            case NoSuchFileException missing -> missing.getFile() + " does not exist";
            default -> String.valueOf(e.getMessage());
        };
    }
}
