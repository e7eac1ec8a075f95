package io.quorumlb.maglev;

/** Thrown for an invalid table definition. Carries the reason in a structured form. */
public final class InvalidTableException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    @SuppressWarnings("serial") // exceptions of this kind are never serialized
    private final TableError error;

    InvalidTableException(TableError error) {
        super(error.message());
        this.error = error;
    }

    /** Returns the reason. */
    public TableError error() {
        return error;
    }
}
