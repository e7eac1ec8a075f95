package io.quorumlb.node.config;

import io.quorumlb.text.Suggestions;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** Checks the structure and the single values of a parsed node.yaml against the {@link ConfigurationField} table. */
final class ConfigurationValidator {
    /** The sections that only a node with a switch has. */
    static final List<String> SWITCH_SECTIONS =
            List.of("ovs", "dataplane", "uplink", "links", "segments", "announce", "connectionLog");

    /** The sections that every file must have, unless it is a witness's and they belong to the switch. */
    static final List<String> REQUIRED_SECTIONS = List.of("cluster", "ovs", "uplink");

    private static final String ANY_NAME = "*";
    private static final String LIST = "[]";

    private ConfigurationValidator() {}

    /** Records a problem for every missing, invalid or unknown field. */
    static void validate(YamlSection root) {
        validate(root, "");
    }

    /** The prefix is the section's path in the table, for example {@code "cluster.nodes[]."}. */
    private static void validate(YamlSection section, String prefix) {
        List<String> children = children(prefix);
        if (children.contains(ANY_NAME)) {
            validateNamed(section, prefix);
            return;
        }
        children.forEach(child -> validateChild(section, prefix, child));
        SortedSet<String> known = new TreeSet<>();
        children.forEach(child -> known.add(child.replace(LIST, "")));
        for (String name : section.names()) {
            if (!known.contains(name)) {
                section.problem(
                        name,
                        "is not a known field; "
                                + Suggestions.closest(name, known)
                                        .map("did you mean '%s'?"::formatted)
                                        .orElse("known fields: " + String.join(", ", known)));
            }
        }
    }

    private static List<String> children(String prefix) {
        return ConfigurationField.all().stream()
                .map(ConfigurationField::path)
                .filter(path -> path.startsWith(prefix))
                .map(path -> path.substring(prefix.length()).split("\\.", 2)[0])
                .distinct()
                .toList();
    }

    private static void validateChild(YamlSection section, String prefix, String child) {
        String path = prefix + child;
        Optional<ConfigurationField<?>> field = ConfigurationField.all().stream()
                .filter(candidate -> candidate.path().equals(path))
                .findFirst();
        // "access" and "peers" are fields or sections, depending on how they are written.
        if (field.isPresent()
                && (children(path + ".").isEmpty() || section.node(child).isValueNode())) {
            section.validate(field.get());
        } else if (child.endsWith(LIST)) {
            validateList(section, child.replace(LIST, ""), path + ".");
        } else if (section.has(child)) {
            validateMapping(section, child, section.node(child), path + ".");
        } else if (REQUIRED_SECTIONS.contains(path)
                && !(SWITCH_SECTIONS.contains(path) && ConfigurationReader.isWitness(section))) {
            section.missingSection(child);
        }
    }

    private static void validateList(YamlSection section, String name, String prefix) {
        JsonNode list = section.node(name);
        if (!list.isArray() || list.isEmpty()) {
            section.problem(name, "must be a list with at least one entry, but is " + YamlSection.describe(list));
            return;
        }
        for (int i = 0; i < list.size(); i++) {
            validateMapping(section, "%s[%d]".formatted(name, i), list.get(i), prefix);
        }
    }

    private static void validateNamed(YamlSection section, String prefix) {
        if (section.names().isEmpty()) {
            section.problem("is empty; at least one entry is required");
        }
        for (String name : section.names()) {
            try {
                var _ = ValueParsers.name(name);
            } catch (IllegalArgumentException e) {
                section.problem(String.valueOf(e.getMessage()));
            }
            validateMapping(section, name, section.node(name), prefix + ANY_NAME + ".");
        }
    }

    private static void validateMapping(YamlSection parent, String name, JsonNode node, String prefix) {
        if (node.isObject()) {
            validate(parent.child(name, node), prefix);
        } else {
            parent.problem(name, "must be a section of 'name: value' fields, but is " + YamlSection.describe(node));
        }
    }
}
