package io.quorumlb.node.cli;

import io.quorumlb.disk.DurableFiles;
import io.quorumlb.proto.v1.JoinOffer;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.List;
import java.util.Set;

/** The directory with a node's certificate, key and CA certificate, while {@code init} or {@code join} fills it. */
record CredentialFiles(Path directory) {
    static final String CERTIFICATE = "node.crt";
    static final String KEY = "node.key";
    static final String AUTHORITY = "ca.crt";

    private static final String GROUP = "quorumlb";

    /** Marks the files of an incomplete command, which a repeated command may overwrite. */
    private static final String UNFINISHED = "join-unfinished";

    /** Returns the file that keeps an encrypted join offer until the join is complete. */
    Path offer() {
        return directory.resolve("join-offer");
    }

    /** Fails if the files cannot be written, or if that would overwrite files of the operator. */
    void requireWritable() throws IOException {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isWritable(existing)) {
            throw new IOException("cannot write to %s: run the command as root, or for a witness pass --directory"
                    .formatted(existing));
        }
        for (String name : List.of(CERTIFICATE, KEY, AUTHORITY)) {
            Path file = directory.resolve(name);
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !Files.exists(directory.resolve(UNFINISHED))) {
                throw new IOException(
                        "%s already exists and was not changed: move it away, or choose another directory with --access"
                                .formatted(file));
            }
        }
    }

    /** Writes the files of an offer. They count as unfinished until {@link #finish}. */
    void write(JoinOffer offer) throws IOException {
        DurableFiles.createDirectories(directory);
        // A witness has no capability that overrides the result of a strict umask.
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(directory);
        if (permissions.add(PosixFilePermission.GROUP_EXECUTE)) {
            Files.setPosixFilePermissions(directory, permissions);
        }
        DurableFiles.replace(directory.resolve(UNFINISHED), new byte[0]);
        write(CERTIFICATE, offer.getCertificate(), "rw-r--r--");
        write(KEY, offer.getKey(), "rw-r-----");
        write(AUTHORITY, offer.getAuthority(), "rw-r--r--");
    }

    /** Removes the temporary files, once the node's configuration is written. */
    void finish() throws IOException {
        Files.deleteIfExists(directory.resolve(UNFINISHED));
        Files.deleteIfExists(offer());
    }

    /** Writes one file. The controller does not run as root, so the file gets the group that the package creates. */
    private void write(String name, String text, String permissions) throws IOException {
        Path file = directory.resolve(name);
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, text);
        for (Path path : List.of(directory, file)) {
            try {
                GroupPrincipal group = directory
                        .getFileSystem()
                        .getUserPrincipalLookupService()
                        .lookupPrincipalByGroupName(GROUP);
                Files.getFileAttributeView(path, PosixFileAttributeView.class).setGroup(group);
            } catch (UserPrincipalNotFoundException | FileSystemException _) {
                // Not installed from a package, or a witness that an ordinary user runs.
            }
        }
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
        DurableFiles.force(file);
        DurableFiles.forceName(file);
    }
}
