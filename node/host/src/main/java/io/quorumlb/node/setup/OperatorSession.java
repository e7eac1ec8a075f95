package io.quorumlb.node.setup;

import io.quorumlb.net.IpAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The connection over which the operator is at work here, if it is one of SSH. */
final class OperatorSession {
    private static final String VARIABLE = "SSH_CONNECTION=";
    /** Address and port of the client, address and port of this machine. */
    private static final int WORDS = 4;

    private OperatorSession() {}

    /** Returns this machine's address in it. {@code sudo} takes the variable away: then a process further up still has it. */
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
            // A process that has ended, or is not ours to read.
        }
        return Optional.empty();
    }

    static Optional<IpAddress> parse(String connection) {
        String[] words = connection.strip().split("\\s+", -1);
        if (words.length != WORDS) {
            return Optional.empty();
        }
        try {
            // A link-local address has its interface behind it.
            return Optional.of(IpAddress.parse(words[2].replaceFirst("%.*", "")));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
