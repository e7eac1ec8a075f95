package io.quorumlb.node.announce;

/** BIRD is unreachable, does not respond, or rejects a command. */
final class BirdException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String problem;

    BirdException(String problem) {
        super(problem);
        this.problem = problem;
    }

    BirdException(String problem, Throwable cause) {
        super(problem, cause);
        this.problem = problem;
    }

    /** Returns a message for the operator. */
    @Override
    public String getMessage() {
        return problem;
    }
}
