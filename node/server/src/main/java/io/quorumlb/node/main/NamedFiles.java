package io.quorumlb.node.main;

import io.quorumlb.node.access.CredentialCheck;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a good configuration names on this machine: files that have to be there, and folders that the node writes to. */
final class NamedFiles {
    private final List<String> problems = new ArrayList<>();

    private NamedFiles() {}

    /** Returns what would keep the node from starting, a sentence each that begins with the field. */
    static List<String> problems(NodeConfiguration configuration, Instant now) {
        var files = new NamedFiles();
        files.problems.addAll(CredentialCheck.problems(configuration.access(), now));
        configuration
                .peers()
                .ifPresent(peers -> files.problems.addAll(CredentialCheck.problems(peers, configuration.self(), now)));
        files.requireWritable("data", Optional.of(configuration.data()));
        configuration
                .announce()
                .vips()
                .forEach((family, file) -> files.requireWritable(
                        switch (family) {
                            case IPV4 -> "announce.vips";
                            case IPV6 -> "announce.vips6";
                        },
                        Optional.ofNullable(file.getParent())));
        files.requireWritable(
                "announce.lease",
                Optional.ofNullable(configuration.announce().lease().getParent()));
        files.requireWritable("socket", configuration.socket().map(Path::getParent));
        return List.copyOf(files.problems);
    }

    /** A folder that is missing is made, if that is possible where it belongs. */
    private void requireWritable(String field, Optional<Path> folder) {
        Optional<Path> there = folder;
        while (there.isPresent() && Files.notExists(there.get())) {
            there = there.map(Path::getParent);
        }
        there.ifPresent(found -> {
            if (!Files.isDirectory(found)) {
                problems.add("%s: %s is no folder; name another".formatted(field, found));
            } else if (!Files.isWritable(found)) {
                problems.add(
                        "%s: user %s may not write to %s; check as the user that the node runs as, or give it the folder"
                                .formatted(field, System.getProperty("user.name"), found));
            }
        });
    }
}
