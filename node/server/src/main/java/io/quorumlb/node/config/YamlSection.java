package io.quorumlb.node.config;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * One mapping of node.yaml, with typed access to its fields.
 *
 * @param path the path in the file, for example {@code cluster.nodes[1]}; empty for the root
 * @param mapping any other node reads as an empty mapping
 * @param problems receives one message per problem of the whole file
 */
record YamlSection(String path, JsonNode mapping, List<String> problems) {
    /** Returns the names in the mapping, sorted. */
    SortedSet<String> names() {
        return new TreeSet<>(mapping.propertyNames());
    }

    JsonNode node(String name) {
        return mapping.path(name);
    }

    /** Returns true if the name is present and not null. */
    boolean has(String name) {
        return mapping.hasNonNull(name);
    }

    boolean has(ConfigurationField<?> field) {
        return has(field.name());
    }

    YamlSection child(String name, JsonNode node) {
        return new YamlSection(path(name), node, problems);
    }

    YamlSection section(String name) {
        return child(name, node(name));
    }

    /** Returns the entries of a list; none if the name is not a list. */
    List<YamlSection> entries(String name) {
        JsonNode list = node(name);
        return IntStream.range(0, list.isArray() ? list.size() : 0)
                .mapToObj(i -> child("%s[%d]".formatted(name, i), list.get(i)))
                .toList();
    }

    /** Returns the field's value or its default; empty if it has neither, or is invalid. */
    <T> Optional<T> find(ConfigurationField<T> field) {
        if (!has(field)) {
            return field.presence() == ConfigurationField.Presence.DEFAULT
                    ? Optional.of(field.type().parser().apply(field.example()))
                    : Optional.empty();
        }
        try {
            return Optional.of(field.type().parse(node(field.name())));
        } catch (IllegalArgumentException _) {
            // The validator reports it.
            return Optional.empty();
        }
    }

    /** Returns the value of a required field or of a field with a default. The file must be valid. */
    <T> T get(ConfigurationField<T> field) {
        return find(field).orElseThrow();
    }

    /** Records a problem if the field is invalid, or required and missing. */
    void validate(ConfigurationField<?> field) {
        if (has(field)) {
            try {
                var _ = field.type().parse(node(field.name()));
            } catch (IllegalArgumentException e) {
                problem(field.name(), String.valueOf(e.getMessage()));
            }
        } else if (field.presence() == ConfigurationField.Presence.REQUIRED) {
            require(field);
        }
    }

    /** Records a problem if the field is missing, unless the whole section is, which is reported once. */
    void require(ConfigurationField<?> field) {
        if (mapping.isObject() && !has(field)) {
            problem(field.name(), "is missing; give it a value");
        }
    }

    void missingSection(String name) {
        problem(name, "is missing; add the section with its fields");
    }

    /** Records a problem with the section itself. */
    void problem(String message) {
        problems.add(path + ": " + message);
    }

    /** Records a problem with one of the section's fields. */
    void problem(String name, String message) {
        problems.add(path(name) + ": " + message);
    }

    private String path(String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    /** Describes a node for an error message. */
    static String describe(JsonNode node) {
        if (node.isMissingNode() || node.isNull()) {
            return "missing";
        }
        if (node.isObject()) {
            return "a section";
        }
        return node.isArray() ? "a list" : "'" + node.asString() + "'";
    }
}
