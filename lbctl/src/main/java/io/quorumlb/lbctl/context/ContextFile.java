package io.quorumlb.lbctl.context;

import io.quorumlb.lbctl.file.AtomicFiles;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.text.TextFile;
import io.quorumlb.text.UnreadableFileException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads and writes the contexts file: the user's own, or the system-wide file if the user has none. */
public final class ContextFile {
    private static final Path SYSTEM_FILE = Path.of("/etc/lbctl/config.yaml");
    private static final Path NAME = Path.of("lbctl", "config.yaml");
    private static final int BYTES_MAX = 1 << 20;

    private ContextFile() {}

    /**
     * Reads the contexts.
     *
     * @throws CommandFailure with the file and line, if the file is invalid
     */
    public static Contexts read(Map<String, String> environment) {
        for (Path file : Stream.concat(userFile(environment).stream(), Stream.of(SYSTEM_FILE))
                .toList()) {
            Optional<Contexts> contexts = read(file);
            if (contexts.isPresent()) {
                return contexts.get();
            }
        }
        return Contexts.none();
    }

    private static Optional<Contexts> read(Path file) {
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(ContextCodec.parse(TextFile.decodeLoosely(TextFile.bytes(file, BYTES_MAX))));
        } catch (UnreadableFileException e) {
            throw failure(file, e.reason());
        } catch (IllegalArgumentException e) {
            throw failure(file, String.valueOf(e.getMessage()));
        }
    }

    /** Returns the user's file; empty without a home directory. */
    private static Optional<Path> userFile(Map<String, String> environment) {
        String configured = environment.getOrDefault("XDG_CONFIG_HOME", "");
        String home = environment.getOrDefault("HOME", "");
        if (!configured.isEmpty()) {
            return Optional.of(Path.of(configured).resolve(NAME));
        }
        return home.isEmpty()
                ? Optional.empty()
                : Optional.of(Path.of(home, ".config").resolve(NAME));
    }

    /**
     * Writes the user's file atomically, readable only by its owner.
     *
     * @return the file
     * @throws CommandFailure if the write fails
     */
    public static Path write(Contexts contexts, Map<String, String> environment) {
        Path file = userFile(environment)
                .orElseThrow(
                        () -> new CommandFailure(ExitCode.USAGE, "cannot save contexts: set HOME or XDG_CONFIG_HOME"));
        AtomicFiles.write(
                List.of(new AtomicFiles.NewFile(file, ContextCodec.write(contexts), AtomicFiles.Readers.NONE)),
                AtomicFiles.Existing.REPLACED);
        return file;
    }

    private static CommandFailure failure(Path file, String problem) {
        return new CommandFailure(
                ExitCode.USAGE,
                "%s: %s".formatted(file, problem.lines().findFirst().orElse("")));
    }
}
