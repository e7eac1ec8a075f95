package io.quorumlb.node.setup;

import io.quorumlb.net.IpAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the operator's SSH connection, if there is one. */
final class OperatorSession {
    private static final String VARIABLE = "SSH_CONNECTION=";
    /** Client address, client port, server address, server port. */
    private static final int FIELDS = 4;

    private OperatorSession() {}

    /**
     * Returns the connection's local address. Searches the parent processes too, because {@code sudo} removes the
     * variable.
     */
    static Optional<IpAddress> address() {
        Optional<ProcessHandle> process = Optional.of(ProcessHandle.current());
        while (process.isPresent()) {
            Optional<IpAddress> found =
                    address(Path.of("/proc", Long.toString(process.get().pid()), "environ"));
            if (found.isPresent()) {
                return found;
            }
            process = process.get().parent();
        }
        return Optional.empty();
    }

    private static Optional<IpAddress> address(Path environment) {
        try {
            for (String variable :
                    Files.readString(environment, StandardCharsets.ISO_8859_1).split("\0", -1)) {
                if (variable.startsWith(VARIABLE)) {
                    return parse(variable.substring(VARIABLE.length()));
                }
            }
        } catch (IOException _) {
            // The process has exited, or its environment is not readable.
        }
        return Optional.empty();
    }

    static Optional<IpAddress> parse(String connection) {
        String[] fields = connection.strip().split("\\s+", -1);
        if (fields.length != FIELDS) {
            return Optional.empty();
        }
        try {
            // A link-local address has a zone suffix.
            return Optional.of(IpAddress.parse(fields[2].replaceFirst("%.*", "")));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
