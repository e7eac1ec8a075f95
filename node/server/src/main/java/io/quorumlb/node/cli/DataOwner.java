package io.quorumlb.node.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.stream.Stream;

/** Gives the files that root has written into a data directory to the node's user. A witness could not open them. */
final class DataOwner {
    private DataOwner() {}

    /** Gives the Raft log directory and its files the owner and group of the data directory. Follows no link. */
    static void restore(Path log) throws IOException {
        if (!Files.exists(log)) {
            return;
        }
        PosixFileAttributes data =
                Files.readAttributes(log.toAbsolutePath().resolveSibling(""), PosixFileAttributes.class);
        try (Stream<Path> files = Files.walk(log)) {
            for (Path path : files.toList()) {
                var view = Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
                if (view.getOwner().getName().equals("root") && !view.getOwner().equals(data.owner())) {
                    view.setOwner(data.owner());
                    view.setGroup(data.group());
                }
            }
        }
    }
}
