package io.quorumlb.http;

import java.io.IOException;
import java.io.Serial;

/** A response that breaks the {@link ResponseRules}. The message quotes nothing of the response. */
public final class BadResponseException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** What is wrong with a response. */
    public enum Problem {
        NOT_HTTP("the response is not HTTP/1"),
        HEADERS("the response has malformed or too many headers"),
        FRAMING("the response has a malformed length or chunk"),
        TOO_LARGE("the response is too large");

        private final String message;

        Problem(String message) {
            this.message = message;
        }
    }

    private final Problem problem;

    BadResponseException(Problem problem) {
        super(problem.message);
        this.problem = problem;
    }

    /** Returns what is wrong. */
    public Problem problem() {
        return problem;
    }
}
