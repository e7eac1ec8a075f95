package io.quorumlb.ovs.ovsdb;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** Decodes OVSDB column values (RFC 7047, 5.1). A bare atom is a set with one element. */
final class OvsdbValues {
    private OvsdbValues() {}

    /** Returns the atoms of a set, in the database's order. */
    static List<JsonNode> set(JsonNode value, String column) {
        if (!isTagged(value, "set")) {
            return List.of(value);
        }
        List<JsonNode> atoms = new ArrayList<>();
        list(value, column).forEach(atoms::add);
        return Collections.unmodifiableList(atoms);
    }

    /** Returns a string column; the empty string for an empty set. */
    static String text(JsonNode row, String column) {
        return first(row, column).map(atom -> string(atom, column)).orElse("");
    }

    /** Returns a column that is a set of strings. */
    static SortedSet<String> texts(JsonNode row, String column) {
        SortedSet<String> texts = new TreeSet<>();
        set(row.path(column), column).forEach(atom -> texts.add(string(atom, column)));
        return texts;
    }

    /** Returns an integer column; empty for an empty set. */
    static Optional<Integer> number(JsonNode row, String column) {
        return first(row, column).map(atom -> {
            if (!atom.canConvertToInt()) {
                throw typeError(column, "a 32-bit integer", atom);
            }
            return atom.intValue();
        });
    }

    /** Returns the UUIDs that a column refers to. */
    static List<String> references(JsonNode row, String column) {
        List<String> found = new ArrayList<>();
        for (JsonNode atom : set(row.path(column), column)) {
            if (!isTagged(atom, "uuid")) {
                throw typeError(column, "a row reference", atom);
            }
            found.add(string(atom.path(1), column));
        }
        return found;
    }

    /** Returns a map column. */
    static SortedMap<String, String> map(JsonNode row, String column) {
        JsonNode value = row.path(column);
        if (!isTagged(value, "map")) {
            throw typeError(column, "a map", value);
        }
        SortedMap<String, String> pairs = new TreeMap<>();
        for (JsonNode pair : list(value, column)) {
            pairs.put(string(pair.path(0), column), string(pair.path(1), column));
        }
        return pairs;
    }

    /** Returns the rows in the result of a select, by UUID. */
    static Map<String, JsonNode> byId(JsonNode result) {
        Map<String, JsonNode> rows = new TreeMap<>();
        result.path("rows").forEach(row -> rows.put(row.path("_uuid").path(1).asString(""), row));
        return rows;
    }

    private static Optional<JsonNode> first(JsonNode row, String column) {
        return set(row.path(column), column).stream().findFirst();
    }

    private static JsonNode list(JsonNode value, String column) {
        JsonNode list = value.path(1);
        if (!list.isArray()) {
            throw typeError(column, "a list", value);
        }
        return list;
    }

    private static boolean isTagged(JsonNode value, String tag) {
        return value.isArray()
                && value.size() == 2
                && value.path(0).isString()
                && value.path(0).stringValue().equals(tag);
    }

    private static String string(JsonNode atom, String column) {
        if (!atom.isString()) {
            throw typeError(column, "a string", atom);
        }
        return atom.stringValue();
    }

    private static MalformedDatabaseException typeError(String column, String expected, JsonNode found) {
        String text = found.isMissingNode() ? "absent" : found.toString();
        return new MalformedDatabaseException(
                "column %s must hold %s, got %s".formatted(column, expected, abbreviate(text)));
    }

    /** Truncates a text for an error message. */
    static String abbreviate(String text) {
        return text.length() <= 100 ? text : text.substring(0, 100) + "...";
    }
}
