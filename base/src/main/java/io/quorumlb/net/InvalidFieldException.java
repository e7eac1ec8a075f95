package io.quorumlb.net;

/** Rejects the value of one field, so that the API can name the field without reading the message. */
public final class InvalidFieldException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final String field;

    /**
     * Creates the exception.
     *
     * @param field the path of the field, for example {@code pool.dns.port}
     * @param message the complete message, which names the field too
     */
    public InvalidFieldException(String field, String message) {
        super(message);
        this.field = field;
    }

    /** Creates the exception with its cause. */
    public InvalidFieldException(String field, String message, Throwable cause) {
        super(message, cause);
        this.field = field;
    }

    /** Returns the path of the field. */
    public String field() {
        return field;
    }
}
