package io.quorumlb.lbctl.context;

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

    private static final Pattern LINE = Pattern.compile("( *)([A-Za-z0-9._-]+):(?: +(\\S(?:.*\\S)?))? *");
    private static final int CONTEXT_INDENT = 2;
    private static final int FIELD_INDENT = 4;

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
            if (line.isBlank() || line.strip().startsWith("#")) {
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
        Matcher matcher = LINE.matcher(line);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("expected 'NAME:' or 'NAME: VALUE'");
        }
        String key = matcher.group(2);
        Optional<String> value = Optional.ofNullable(matcher.group(3));
        switch (matcher.group(1).length()) {
            case 0 -> parseTopLevel(key, value);
            case CONTEXT_INDENT -> parseContext(key, value);
            case FIELD_INDENT -> parseField(key, value);
            default ->
                throw new IllegalArgumentException("indented by %d spaces; expected 0, 2 or 4"
                        .formatted(matcher.group(1).length()));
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
        current = value.map(ContextCodec::unquote);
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
        String text =
                unquote(value.orElseThrow(() -> new IllegalArgumentException("'%s' has no value".formatted(key))));
        if (fields.putIfAbsent(key, text) != null) {
            throw new IllegalArgumentException("duplicate key '%s'".formatted(key));
        }
    }

    /** Strips optional quotes. File and host names need no escapes. */
    private static String unquote(String value) {
        boolean quoted = value.length() > 1 && value.startsWith("\"") && value.endsWith("\"");
        String text = quoted ? value.substring(1, value.length() - 1) : value;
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
                            .append(unquote(value))
                            .append("\"\n"));
        });
        return text.toString();
    }
}
