package io.quorumlb.node.config;

import java.util.List;

/** Reports an invalid node configuration. */
public final class ConfigurationException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String problems;

    /**
     * Creates an exception that lists all problems of one file.
     *
     * @param problems at least one message; each names field, value and limit
     */
    ConfigurationException(String file, List<String> problems) {
        this.problems = "invalid configuration %s:\n  %s".formatted(file, String.join("\n  ", problems));
    }

    /** Returns a heading and one line per problem. */
    @Override
    public String getMessage() {
        return problems;
    }
}
