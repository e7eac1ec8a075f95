package io.quorumlb.text;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A YAML syntax error, reworded for the author of the file. Manifests and node.yaml share the wording, because SnakeYAML
 * Engine parses both.
 *
 * @param line the line of the mistake, from 1; the parser may only notice it on a later line
 * @param message the mistake and its fix
 */
public record YamlProblem(int line, String message) {
    private static final Pattern INVALID_TOKEN_START =
            Pattern.compile("found character '(.)'? ?.*that cannot start any token.*");
    private static final Pattern UNQUOTED_ADDRESS = Pattern.compile("[:-] +(\\[[0-9a-fA-F:.]+]:[0-9]+)");
    private static final Pattern UNCLOSED = Pattern.compile("expected ',' or '(.)'.*", Pattern.DOTALL);

    /** The complement of c-printable in YAML 1.2. */
    private static final Pattern UNPRINTABLE =
            Pattern.compile("[^\\t\\n\\r\\x20-\\x7E\\x85\\xA0-\\x{D7FF}\\x{E000}-\\x{FFFD}\\x{10000}-\\x{10FFFF}]");

    /** Returns the first character that YAML forbids. The parser reads ahead, so it does not know the line. */
    public static Optional<YamlProblem> ofCharacters(String text) {
        Matcher character = UNPRINTABLE.matcher(text);
        return character.find()
                ? Optional.of(new YamlProblem(
                        (int) text.substring(0, character.end()).lines().count(),
                        "the control character U+%04X is not allowed: remove it"
                                .formatted(text.codePointAt(character.start()))))
                : Optional.empty();
    }

    /**
     * Translates a parser error.
     *
     * @param text the whole file
     * @param problem what the parser found, and where
     * @param context what it was parsing, and where that began
     */
    public static YamlProblem of(String text, YamlProblem problem, YamlProblem context) {
        String found = problem.message();
        // Unquoted, [fd00::2]:80 is a list followed by a syntax error.
        Matcher address = UNQUOTED_ADDRESS.matcher(
                text.lines().skip(problem.line() - 1L).findFirst().orElse(""));
        Matcher begin = INVALID_TOKEN_START.matcher(found);
        Matcher unclosed = UNCLOSED.matcher(found);
        String parsing = context.message().toLowerCase(Locale.ROOT);
        // A no-break space makes "name: value" one string, which the parser notices on the next line.
        List<String> near = text.lines().limit(problem.line()).toList();
        for (int line = Math.max(1, near.size() - 1); line <= near.size(); line++) {
            if (near.get(line - 1).matches("[^#]*:\\u00a0.*")) {
                return new YamlProblem(line, "':' must be followed by an ordinary space, not a no-break space");
            }
        }
        if (begin.matches() && begin.group(1).equals("`")) {
            return problem.as("remove the Markdown code fence, or quote a string that begins with `");
        } else if (address.find()) {
            return problem.as("a string that begins with [ must be quoted: \"%s\"".formatted(address.group(1)));
        } else if (found.contains("(TAB)")) {
            return problem.as("indent with spaces, not tabs");
        } else if (begin.matches()) {
            return problem.as("a string that begins with %s must be quoted".formatted(begin.group(1)));
        } else if (found.contains("mapping values are not allowed")) {
            return problem.as("unexpected ':': check the indentation, and quote any string that contains ': '");
        } else if (parsing.contains("quoted") && found.contains("unexpected")) {
            return context.as("the string that begins here has no closing quote");
        } else if (parsing.contains("quoted") && found.contains("escape")) {
            return problem.as("a backslash between double quotes starts an escape: double it, or use single quotes");
        } else if (found.contains("could not find expected ':'")) {
            return context.as("expected 'name: value'");
        } else if (found.startsWith("expected <block end>") && found.contains("<scalar>")) {
            return problem.as("unexpected text: check the indentation, and put quotes around the whole value");
        } else if (found.startsWith("expected <block end>") || found.startsWith("expected '<document start>'")) {
            return problem.as("the indentation does not match the neighbouring lines");
        } else if (unclosed.matches()) {
            return context.as(
                    "the bracket that opens here lacks a ',' or its closing '%s'".formatted(unclosed.group(1)));
        } else if (found.startsWith("expected the node content")) {
            return problem.as("a value or a closing bracket is missing");
        } else if (parsing.contains("alias") || parsing.contains("anchor")) {
            return problem.as("a string that begins with * or & must be quoted");
        }
        return problem.as(found.replaceAll("\\s+", " "));
    }

    private YamlProblem as(String wording) {
        return new YamlProblem(line, wording);
    }
}
