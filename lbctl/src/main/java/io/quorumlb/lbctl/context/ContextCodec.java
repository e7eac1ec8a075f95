package io.quorumlb.lbctl.context;

import io.quorumlb.text.TextFile;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats the contexts file, a small subset of YAML. A full YAML parser takes longer to load than most
 * commands take to run.
 *
 * <pre>{@code
 * current: site
 * contexts:
 *   site:
 *     endpoints: https://127.0.0.1:7403
 *     tls-ca: /etc/lbctl/ca.crt
 * }</pre>
 */
public final class ContextCodec {
    /** The valid context names. */
    public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    private static final Pattern LINE =
            Pattern.compile("( *)([\"']?)([A-Za-z0-9._-]+)\\2 *:(?:[ \\t]++(.*))?", Pattern.DOTALL);
    private static final Pattern QUOTED =
            Pattern.compile("(?:\"([^\"]*+)\"|'((?:[^']++|'')*+)')(?:\\s++#.*)?\\s*", Pattern.DOTALL);
    private static final Pattern COMMENT = Pattern.compile("(^|\\s)#");

    /** The indentation of context names, taken from the first one; 0 before it. */
    private int contextIndent;

    private Optional<String> current = Optional.empty();
    private final SortedMap<String, SortedMap<String, String>> contexts = new TreeMap<>();
    private boolean inContexts;
    private SortedMap<String, String> fields = new TreeMap<>();

    private ContextCodec() {}

    /**
     * Parses the contexts.
     *
     * @throws IllegalArgumentException with the line number, if the text is invalid
     */
    public static Contexts parse(String text) {
        var reader = new ContextCodec();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            if (line.isBlank() || line.strip().startsWith("#") || line.matches("(---|\\.\\.\\.)\\s*")) {
                continue;
            }
            try {
                reader.parseLine(line);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("line %d: %s".formatted(number, e.getMessage()), e);
            }
        }
        SortedMap<String, ConnectionSettings> byName = new TreeMap<>();
        reader.contexts.forEach((name, values) -> byName.put(name, new ConnectionSettings(values)));
        reader.current.filter(name -> !byName.containsKey(name)).ifPresent(name -> {
            throw new IllegalArgumentException("current: context '%s' does not exist".formatted(name));
        });
        return new Contexts(reader.current, byName);
    }

    private void parseLine(String line) {
        Matcher matcher = LINE.matcher(line.replace(":\u00a0", ": "));
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    line.matches(" *\\t.*") ? "indent with spaces, not tabs" : "expected 'NAME:' or 'NAME: VALUE'");
        }
        String key = matcher.group(3);
        Optional<String> value = Optional.ofNullable(matcher.group(4)).flatMap(ContextCodec::scalar);
        int indent = matcher.group(1).length();
        if (indent == 0) {
            parseTopLevel(key, value);
        } else if (indent == contextIndent || (contextIndent == 0 && value.isEmpty())) {
            contextIndent = indent;
            parseContext(key, value);
        } else if (indent > contextIndent) {
            parseField(key, value);
        } else {
            throw new IllegalArgumentException(
                    "indented by %d spaces, but the first context by %d; align them".formatted(indent, contextIndent));
        }
    }

    private void parseTopLevel(String key, Optional<String> value) {
        inContexts = key.equals("contexts");
        if (inContexts && value.filter(text -> !text.equals("{}")).isEmpty()) {
            return;
        }
        if (!key.equals("current") || value.isEmpty() || current.isPresent()) {
            throw new IllegalArgumentException("expected 'current: NAME' (once) or 'contexts:'");
        }
        current = value;
    }

    private void parseContext(String name, Optional<String> value) {
        if (!inContexts || value.isPresent() || !NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("expected a context 'NAME:' under 'contexts:'");
        }
        fields = new TreeMap<>();
        if (contexts.putIfAbsent(name, fields) != null) {
            throw new IllegalArgumentException("duplicate context '%s'".formatted(name));
        }
    }

    private void parseField(String key, Optional<String> value) {
        if (contexts.isEmpty() || !inContexts) {
            throw new IllegalArgumentException("'%s' is outside a context".formatted(key));
        }
        if (!ConnectionSettings.KEYS.contains(key)) {
            throw new IllegalArgumentException(
                    "'%s' is not one of %s".formatted(key, String.join(", ", ConnectionSettings.KEYS)));
        }
        String text = value.orElseThrow(() -> new IllegalArgumentException("'%s' has no value".formatted(key)));
        if (fields.putIfAbsent(key, text) != null) {
            throw new IllegalArgumentException("duplicate key '%s'".formatted(key));
        }
    }

    /** Returns a value without its quotes and comment; empty if there is none. */
    private static Optional<String> scalar(String written) {
        Matcher quoted = QUOTED.matcher(written);
        if (quoted.matches()) {
            return Optional.of(checked(quoted.group(1) == null ? quoted.group(2).replace("''", "'") : quoted.group(1)));
        }
        String plain = COMMENT.split(written, 2)[0].strip();
        if (plain.matches("['\\u2018-\\u201E].*")) {
            throw new IllegalArgumentException("expected a value between two straight quotes, or without quotes");
        }
        return plain.isEmpty() ? Optional.empty() : Optional.of(checked(plain));
    }

    /** File and host names need no escapes. */
    private static String checked(String text) {
        TextFile.requireDecoded(text);
        if (text.isEmpty() || text.chars().anyMatch(c -> c == '"' || c == '\\' || Character.isISOControl(c))) {
            throw new IllegalArgumentException("expected a value without quotes, backslashes or control characters");
        }
        return text;
    }

    /** Formats the contexts; the inverse of {@link #parse}. */
    public static String write(Contexts contexts) {
        var text = new StringBuilder();
        contexts.current()
                .ifPresent(name -> text.append("current: ").append(name).append('\n'));
        text.append("contexts:\n");
        contexts.byName().forEach((name, settings) -> {
            text.append("  ").append(name).append(":\n");
            settings.values()
                    .forEach((key, value) -> text.append("    ")
                            .append(key)
                            .append(": \"")
                            .append(checked(value))
                            .append("\"\n"));
        });
        return text.toString();
    }
}
