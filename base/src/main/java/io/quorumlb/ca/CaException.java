package io.quorumlb.ca;

/** A certificate, key or request cannot be used or signed. The message is meant for the operator. */
public final class CaException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CaException(String message) {
        super(message);
    }
}
