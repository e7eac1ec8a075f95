package io.quorumlb.node.config;

import io.quorumlb.text.Suggestions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** One mapping of a configuration file. An invalid field is added to the file's problems and reads as empty. */
final class YamlSection {
    private final String path;
    private final JsonNode node;
    private final List<String> problems;
    private final TreeSet<String> known = new TreeSet<>();

    /**
     * Creates a section.
     *
     * @param path its path in the file, for example {@code cluster.nodes[1]}; empty for the root
     * @param node the mapping; any other node reads as an empty mapping
     * @param problems receives one message per problem
     */
    YamlSection(String path, JsonNode node, List<String> problems) {
        this.path = path;
        this.node = node;
        this.problems = problems;
    }

    /** Returns the field's path in the file. */
    String path(String field) {
        return path.isEmpty() ? field : path + "." + field;
    }

    /** Records a problem with the field. */
    void problem(String field, String message) {
        problems.add("%s: %s".formatted(path(field), message));
    }

    /** Returns true if the field is present and not null. */
    boolean has(String field) {
        known.add(field);
        return !absent(get(field));
    }

    /** Returns true if the field is present and a scalar. */
    boolean hasValue(String field) {
        return has(field) && get(field).isValueNode();
    }

    /** Returns the section under the field, and records a problem if it is missing. */
    YamlSection section(String field) {
        JsonNode child = get(field);
        if (absent(child)) {
            problem(field, "is missing; add the section with its fields");
            return new YamlSection(path(field), JsonNodeFactory.instance.objectNode(), new ArrayList<>());
        }
        if (!child.isObject()) {
            problem(field, "must be a section of 'name: value' fields, but is %s".formatted(describe(child)));
            return new YamlSection(path(field), JsonNodeFactory.instance.objectNode(), new ArrayList<>());
        }
        return new YamlSection(path(field), child, problems);
    }

    /** Returns the sections in the list under the field, and records a problem if the list is missing or empty. */
    List<YamlSection> sections(String field) {
        JsonNode child = get(field);
        if (!child.isArray() || child.isEmpty()) {
            problem(field, "must be a list with at least one entry, but is %s".formatted(describe(child)));
            return List.of();
        }
        var sections = new ArrayList<YamlSection>();
        for (int i = 0; i < child.size(); i++) {
            String entry = "%s[%d]".formatted(field, i);
            if (child.get(i).isObject()) {
                sections.add(new YamlSection(path(entry), child.get(i), problems));
            } else {
                problem(
                        entry,
                        "must be a section of 'name: value' fields, but is %s".formatted(describe(child.get(i))));
            }
        }
        return sections;
    }

    /** Returns the sections under the field by their operator-chosen names, and records a problem if there are none. */
    SortedMap<String, YamlSection> named(String field) {
        YamlSection parent = section(field);
        var sections = new TreeMap<String, YamlSection>();
        if (parent.node.isEmpty()) {
            parent.problems.add("%s: is empty; at least one entry is required".formatted(parent.path));
        }
        parent.node.propertyNames().forEach(name -> sections.put(name, parent.section(name)));
        return Collections.unmodifiableSortedMap(sections);
    }

    /**
     * Returns the field's value.
     *
     * @param parser parses the text; the message of an IllegalArgumentException becomes the problem
     */
    <T> Optional<T> value(String field, Function<String, T> parser) {
        JsonNode child = get(field);
        if (absent(child)) {
            problem(field, "is missing; give it a value");
            return Optional.empty();
        }
        if (!child.isValueNode()) {
            problem(field, "must be a single value, but is %s".formatted(describe(child)));
            return Optional.empty();
        }
        try {
            return Optional.of(parser.apply(child.asString()));
        } catch (IllegalArgumentException e) {
            problem(field, String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /** Like {@link #value}, but returns the default for a missing field. */
    <T> Optional<T> value(String field, Function<String, T> parser, T fallback) {
        return has(field) ? value(field, parser) : Optional.of(fallback);
    }

    /** Like {@link #value}, but also accepts a YAML list, whose entries are joined with spaces. */
    <T> Optional<T> values(String field, Function<String, T> parser) {
        JsonNode child = get(field);
        if (!child.isArray()) {
            return value(field, parser);
        }
        var texts = new ArrayList<String>();
        child.forEach(entry -> texts.add(entry.isValueNode() ? entry.asString() : entry.toString()));
        return new YamlSection(
                        path, JsonNodeFactory.instance.objectNode().put(field, String.join(" ", texts)), problems)
                .value(field, parser);
    }

    /** Records a problem for every field that was not read. */
    void rejectUnknownFields() {
        for (String name : node.propertyNames()) {
            if (!known.contains(name)) {
                problem(name, "is not a known field; " + suggestion(name));
            }
        }
    }

    private String suggestion(String name) {
        return Suggestions.closest(name, known)
                .map("did you mean '%s'?"::formatted)
                .orElse("known fields: " + String.join(", ", known));
    }

    private JsonNode get(String field) {
        known.add(field);
        return node.path(field);
    }

    private static boolean absent(JsonNode node) {
        return node.isMissingNode() || node.isNull();
    }

    private static String describe(JsonNode node) {
        if (absent(node)) {
            return "missing";
        }
        if (node.isObject()) {
            return "a section";
        }
        return node.isArray() ? "a list" : "'" + node.asString() + "'";
    }
}
