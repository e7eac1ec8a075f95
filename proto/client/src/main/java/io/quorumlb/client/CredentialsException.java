package io.quorumlb.client;

import java.nio.file.Path;

/** A certificate, key or token file is unusable. The message never quotes the file's content. */
public final class CredentialsException extends QuorumlbException {
    private static final long serialVersionUID = 1L;

    /** The purpose of a file. */
    public enum Kind {
        CA("CA file"),
        CERTIFICATE("certificate file"),
        KEY("key file"),
        TOKEN("token file");

        private final String label;

        Kind(String label) {
            this.label = label;
        }
    }

    private final Kind kind;
    private final String problem;

    CredentialsException(Kind kind, Path file, Exception cause) {
        super("%s %s: %s".formatted(kind.label, file, cause.getMessage()), cause);
        this.kind = kind;
        this.problem = "%s: %s".formatted(file, cause.getMessage());
    }

    /** Returns the purpose of the unusable file. */
    public Kind kind() {
        return kind;
    }

    /** Returns the file's path and its problem, as {@code PATH: PROBLEM}. */
    public String problem() {
        return problem;
    }
}
