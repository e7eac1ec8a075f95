package io.quorumlb.client;

import org.jspecify.annotations.Nullable;

/** A failed request or unusable credentials. The subclass tells whether a write may have been committed. */
public abstract sealed class QuorumlbException extends RuntimeException
        permits RejectedException,
                UnavailableException,
                UnknownOutcomeException,
                WatchExpiredException,
                CredentialsException {
    private static final long serialVersionUID = 1L;

    QuorumlbException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Returns the message, never null. */
    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
