package io.quorumlb.client.manifest;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes a manifest's tree as YAML in which short lists and objects take one line. The YAML library cannot do that
 * without quoting every address.
 */
final class CompactYaml {
    private static final int WIDTH = 110;

    /** Text that needs no quotes, inside brackets or outside. */
    private static final Pattern PLAIN = Pattern.compile("(?!0o)[A-Za-z0-9/][A-Za-z0-9_./=:@+-]*(?<!:)");

    private static final Pattern PRINTABLE = Pattern.compile("[ -~]*");

    /** Lines such as those of a certificate, which a literal block keeps exactly. */
    private static final Pattern LINE = Pattern.compile("[!-~](?:[ -~]*[!-~])?");

    private final StringBuilder out = new StringBuilder();

    private CompactYaml() {}

    /** Returns the text of a map from the kinds of objects to their lists. */
    static String of(Map<String, Object> tree) {
        var yaml = new CompactYaml();
        tree.forEach((kind, objects) -> {
            yaml.out.append(kind).append(":\n");
            for (Object object : (List<?>) objects) {
                Map<?, ?> fields = (Map<?, ?>) object;
                if (fields.values().stream().anyMatch(CompactYaml::isCollection)) {
                    yaml.fields(fields, "- ", "  ");
                } else {
                    yaml.item(fields, "");
                }
            }
        });
        return tree.isEmpty() ? "{}\n" : yaml.out.toString();
    }

    private static boolean isCollection(Object value) {
        return value instanceof Map || value instanceof List;
    }

    private void item(Object value, String indent) {
        String line = indent + "- " + inline(value);
        if (value instanceof Map<?, ?> map && line.length() > WIDTH) {
            fields(map, indent + "- ", indent + "  ");
        } else {
            out.append(line).append('\n');
        }
    }

    private void fields(Map<?, ?> map, String firstIndent, String indent) {
        String start = firstIndent;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            field(start + inline(entry.getKey()) + ":", entry.getValue(), indent);
            start = indent;
        }
    }

    private void field(String key, Object value, String indent) {
        // Outside brackets, a comma needs no quotes.
        String line = key + " " + (value.equals("tcp,udp") ? value : inline(value));
        boolean fits = line.length() <= WIDTH;
        if (!fits && value instanceof Map<?, ?> map) {
            out.append(key).append('\n');
            fields(map, indent + "  ", indent + "  ");
        } else if (!fits && value instanceof List<?> list) {
            out.append(key).append('\n');
            list.forEach(item -> item(item, indent));
        } else if (!fits && value instanceof String text && isLines(text)) {
            out.append(key).append(text.endsWith("\n") ? " |\n" : " |-\n");
            text.lines()
                    .forEach(
                            part -> out.append(indent).append("  ").append(part).append('\n'));
        } else {
            out.append(line).append('\n');
        }
    }

    private static boolean isLines(String text) {
        return text.contains("\n")
                && !text.contains("\r")
                && text.lines().allMatch(line -> LINE.matcher(line).matches());
    }

    private static String inline(Object value) {
        return switch (value) {
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .map(entry -> inline(entry.getKey()) + ": " + inline(entry.getValue()))
                        .collect(Collectors.joining(", ", "{", "}"));
            case List<?> list -> list.stream().map(CompactYaml::inline).collect(Collectors.joining(", ", "[", "]"));
            case String text -> scalar(text);
            default -> value.toString();
        };
    }

    private static String scalar(String text) {
        if (PLAIN.matcher(text).matches() && !YamlText.needsQuotes(text)) {
            return text;
        }
        return PRINTABLE.matcher(text).matches()
                ? "'" + text.replace("'", "''") + "'"
                : text.codePoints().mapToObj(CompactYaml::escaped).collect(Collectors.joining("", "\"", "\""));
    }

    private static String escaped(int letter) {
        return switch (letter) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            case '"', '\\' -> "\\" + (char) letter;
            default ->
                (letter >= ' ' && letter <= '~') || Character.isLetterOrDigit(letter)
                        ? Character.toString(letter)
                        : (letter > Character.MAX_VALUE ? "\\U%08X" : "\\u%04X").formatted(letter);
        };
    }
}
