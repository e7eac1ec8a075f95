package io.quorumlb.client.manifest;

import java.util.List;

/** A manifest has syntax errors, unknown fields or values of the wrong type. */
public final class ManifestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient List<String> errors;

    ManifestException(List<String> errors) {
        super(String.join("\n", errors));
        this.errors = List.copyOf(errors);
    }

    /**
     * Returns the errors in file order, each as {@code NAME:LINE: PATH: MESSAGE}. After 100 errors, a last entry
     * reports the truncation.
     */
    public List<String> errors() {
        return errors;
    }
}
