package io.quorumlb.client.manifest;

import java.util.List;

/** A node of a parsed YAML document. An alias is the anchored node itself, so its line is that of the anchor. */
public sealed interface YamlNode {
    /** Returns the line on which the node starts, from 1. */
    int line();

    /**
     * A single value.
     *
     * @param plain true if the value is unquoted, so that {@code null} and {@code <<} have their special meanings
     */
    record Scalar(String value, boolean plain, int line) implements YamlNode {
        boolean isNull() {
            return plain && (value.isEmpty() || value.equals("~") || value.equals("null"));
        }

        boolean isMergeKey() {
            return plain && value.equals("<<");
        }
    }

    /**
     * A list.
     *
     * @param column the column of the first character, from 0
     */
    record Sequence(List<YamlNode> items, int line, int column) implements YamlNode {}

    /**
     * Keys and values in text order. The caller handles duplicates and merge keys.
     *
     * @param column the column of the first character, from 0
     */
    record Mapping(List<Entry> entries, int line, int column) implements YamlNode {}

    /** One key of a mapping with its value. */
    record Entry(YamlNode key, YamlNode value) {}
}
