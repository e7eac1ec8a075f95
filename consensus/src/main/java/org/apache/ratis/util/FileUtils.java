package org.apache.ratis.util;

import io.quorumlb.consensus.raft.MetaFiles;
import io.quorumlb.consensus.raft.VoteFile;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.disk.ReservedFiles;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Takes the place of the Ratis class through which Ratis does all its file operations, and passes them to {@link
 * ReservedFiles}. Ratis has no interface for its storage. This module must precede {@code ratis-common} on the class
 * path, which each start checks. {@code RatisFileAccessTest} checks that every method that Ratis calls exists.
 */
public interface FileUtils {
    /** Distinguishes this class from the original at run time. */
    static void requireReplacement() {}

    /** Tries once. Ratis calls it for its directory lock, which the node has checked before. */
    static <T> T attempt(CheckedSupplier<T, IOException> operation, Supplier<?> name) throws IOException {
        return operation.get();
    }

    /** Resolves a name that a peer has sent, which must not lead out of the directory. */
    static File resolveFullPath(File directory, String name) throws IOException {
        var file = new File(directory, name);
        if (!file.getCanonicalFile()
                .toPath()
                .startsWith(directory.getCanonicalFile().toPath())) {
            throw new IOException("%s is outside of %s".formatted(name, directory));
        }
        return file;
    }

    static InputStream newInputStream(File file, OpenOption... options) throws IOException {
        return Files.newInputStream(file.toPath(), options);
    }

    static FileChannel newFileChannel(File file, OpenOption... options) throws IOException {
        return ReservedFiles.open(file.toPath(), options);
    }

    /** Writes a small file when it is closed. Ratis publishes the file unless that call fails. */
    static OutputStream newOutputStreamForceAtClose(File file, OpenOption... options) throws IOException {
        return new ByteArrayOutputStream() {
            @Override
            public void close() throws IOException {
                switch (file.getName()) {
                    case VoteFile.TEMPORARY -> VoteFile.store(file.toPath(), toByteArray());
                    case MetaFiles.VOTERS_TEMPORARY -> MetaFiles.storeVoters(file.toPath(), toByteArray());
                    default -> DurableFiles.write(file.toPath(), toByteArray());
                }
            }
        };
    }

    static void truncateFile(File file, long length) throws IOException {
        if (file.getName().startsWith("log_inprogress_") && ReservedFiles.isZeroFrom(file.toPath(), length)) {
            // Ratis is about to append at the end of this file, so it must not keep its padding.
            try (FileChannel channel = FileChannel.open(file.toPath(), StandardOpenOption.WRITE)) {
                channel.truncate(length);
            }
        } else {
            ReservedFiles.truncate(file.toPath(), length);
        }
    }

    /** Creates a directory. The staging directory of a snapshot replaces those of abandoned transfers. */
    static void createDirectories(File directory) throws IOException {
        if (directory.getName().startsWith("snapshot-")
                && directory.getParentFile().getName().equals("tmp")
                && !directory.exists()) {
            deleteFully(directory.getParentFile());
        }
        ReservedFiles.createDirectories(directory.toPath());
    }

    static void createDirectoriesDeleteExistingNonDirectory(File directory) throws IOException {
        if (directory.isFile()) {
            deleteIfExists(directory);
        }
        ReservedFiles.createDirectories(directory.toPath());
    }

    /** Renames a file. {@link VoteFile} and {@link MetaFiles} have renamed their own already. */
    static void move(File source, File target, CopyOption... options) throws IOException {
        if (!List.of(VoteFile.TEMPORARY, MetaFiles.VOTERS_TEMPORARY).contains(source.getName())) {
            ReservedFiles.rename(source.toPath(), target.toPath());
        }
    }

    static File move(File source, String suffix) throws IOException {
        var target = new File(source + suffix);
        move(source, target);
        return target;
    }

    static void moveDirectory(Path source, Path target) throws IOException {
        ReservedFiles.createDirectories(target.getParent());
        ReservedFiles.rename(source, target);
    }

    static void delete(Path path) throws IOException {
        ReservedFiles.delete(path);
    }

    static Path deleteFile(File file) throws IOException {
        delete(file.toPath());
        return file.toPath();
    }

    static void deleteIfExists(File file) throws IOException {
        delete(file.toPath());
    }

    static void deleteFully(File directory) throws IOException {
        delete(directory.toPath());
    }

    static boolean deletePathQuietly(Path path) {
        try {
            delete(path);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    static void listDir(File directory, Consumer<Object> entries, BiConsumer<String, Throwable> errors) {
        try (Stream<Path> paths = Files.list(directory.toPath())) {
            paths.forEach(entries);
        } catch (IOException e) {
            errors.accept("cannot list " + directory, e);
        }
    }
}
