package io.quorumlb.client.manifest;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;

/**
 * A YAML syntax error, reworded for the author of the file.
 *
 * @param line the line of the mistake, from 1; the parser may only notice it on a later line
 * @param message the mistake and its fix
 */
record YamlProblem(int line, String message) {
    private static final Pattern INVALID_TOKEN_START =
            Pattern.compile("found character '(.)'? ?.*that cannot start any token.*");

    /** Translates a parser exception. */
    static YamlProblem of(MarkedYamlEngineException e) {
        String problem = String.valueOf(e.getProblem());
        String context = String.valueOf(e.getContext()).toLowerCase(Locale.ROOT);
        Matcher begin = INVALID_TOKEN_START.matcher(problem);
        if (problem.contains("(TAB)")) {
            return new YamlProblem(line(e.getProblemMark()), "indent with spaces, not tabs");
        }
        if (begin.matches()) {
            return new YamlProblem(
                    line(e.getProblemMark()), "a string that begins with %s must be quoted".formatted(begin.group(1)));
        }
        if (problem.contains("mapping values are not allowed")) {
            return new YamlProblem(
                    line(e.getProblemMark()),
                    "unexpected ':': check the indentation, and quote any string that contains ': '");
        }
        if (problem.contains("unexpected end of stream") && context.contains("quoted")) {
            return new YamlProblem(line(e.getContextMark()), "the string that begins here has no closing quote");
        }
        if (problem.contains("could not find expected ':'")) {
            return new YamlProblem(line(e.getContextMark()), "expected 'name: value'");
        }
        if (problem.startsWith("expected <block end>")) {
            return new YamlProblem(line(e.getProblemMark()), "the indentation does not match the neighbouring lines");
        }
        return new YamlProblem(line(e.getProblemMark()), problem);
    }

    private static int line(Optional<Mark> mark) {
        return mark.map(place -> place.getLine() + 1).orElse(1);
    }
}
