package io.quorumlb.lbctl.file;

import com.google.protobuf.ByteString;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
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

/** Writes files that belong together: each appears with all its content, and only when that of all is on the disk. */
public final class WholeFiles {
    private static final FileAttribute<Set<PosixFilePermission>> OWN_FOLDER =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private WholeFiles() {}

    /** Who may read a file beside its owner. */
    public enum Readers {
        /** Nobody; a file that is replaced goes on with the group it was given. */
        NONE("rw-------"),
        /** Everybody on the machine. */
        ALL("rw-r--r--");

        private final String permissions;

        Readers(String permissions) {
            this.permissions = permissions;
        }

        Set<PosixFilePermission> permissions() {
            return PosixFilePermissions.fromString(permissions);
        }
    }

    /** What becomes of a file that is there already. */
    public enum Existing {
        /** Nothing is written at all. */
        KEPT,
        /** It is replaced, and its owner and group have the new one. */
        REPLACED
    }

    /** A file to write; folders that it lacks are made for this user alone. */
    public record NewFile(Path file, ByteString content, Readers readers) {
        /** Makes one of text. */
        public NewFile(Path file, String text, Readers readers) {
            this(file, ByteString.copyFromUtf8(text), readers);
        }

        /** Returns its content as text. */
        public String text() {
            return content.toStringUtf8();
        }
    }

    /**
     * Writes the files in their order.
     *
     * @throws CommandFailure naming the file that is there, or cannot be written
     */
    public static void write(List<NewFile> files, Existing existing) {
        if (existing == Existing.KEPT) {
            files.forEach(file -> requireFree(file.file()));
        }
        SortedMap<Path, Path> beside = new TreeMap<>();
        try {
            for (NewFile file : files) {
                attempt(file.file(), () -> beside.put(file.file(), writeBeside(file)));
            }
            for (NewFile file : files) {
                Path written = Objects.requireNonNull(beside.get(file.file()));
                attempt(file.file(), () -> move(written, file.file(), existing));
            }
        } finally {
            beside.forEach((file, written) -> attempt(file, () -> Files.deleteIfExists(written)));
        }
    }

    /** Returns true if the file is there with this very content. */
    public static boolean isThere(NewFile file) {
        try {
            return Files.isRegularFile(file.file())
                    && ByteString.copyFrom(Files.readAllBytes(file.file())).equals(file.content());
        } catch (IOException _) {
            // Whoever writes it says what is wrong with it.
            return false;
        }
    }

    /**
     * Checks that a file may be written that replaces none: for who has much to do before.
     *
     * @throws CommandFailure if it is there
     */
    public static void requireFree(Path file) {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandFailure(ExitCode.NO, "%s is there already; nothing was written".formatted(file));
        }
    }

    private interface Attempt {
        void make() throws IOException;
    }

    private static void attempt(Path file, Attempt attempt) {
        try {
            attempt.make();
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "%s: it cannot be written: %s"
                            .formatted(file, why(e).lines().findFirst().orElse("")));
        }
    }

    private static Path writeBeside(NewFile file) throws IOException {
        Path target = file.file().toAbsolutePath();
        Path folder = Objects.requireNonNull(target.getParent(), "a file is in a folder");
        if (!Files.isDirectory(folder)) {
            DurableFiles.createDirectories(folder, OWN_FOLDER);
        }
        Path written = Files.createTempFile(
                folder,
                "." + target.getFileName(),
                ".new",
                PosixFilePermissions.asFileAttribute(Readers.NONE.permissions()));
        try (FileChannel channel = FileChannel.open(written, StandardOpenOption.WRITE)) {
            ByteBuffer content = file.content().asReadOnlyByteBuffer();
            while (content.hasRemaining()) {
                channel.write(content);
            }
            permit(written, target, file.readers());
            channel.force(true);
        } catch (IOException e) {
            Files.deleteIfExists(written);
            throw e;
        }
        return written;
    }

    /** Whoever may read the file that is replaced, a node's group for example, may read the new one. */
    private static void permit(Path written, Path target, Readers readers) throws IOException {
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

    /** The message of these errors often is the path alone. */
    private static String why(IOException e) {
        return switch (e) {
            case AccessDeniedException denied -> "this user may not write to " + denied.getFile();
            case FileAlreadyExistsException exists -> exists.getFile() + " is no folder";
            case NoSuchFileException missing -> "there is no " + missing.getFile();
            default -> String.valueOf(e.getMessage());
        };
    }
}
