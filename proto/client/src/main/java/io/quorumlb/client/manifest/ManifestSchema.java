package io.quorumlb.client.manifest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.text.BooleanText;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates the JSON Schema of a manifest, for editors. It uses the same {@link ManifestKey}s as {@link
 * ManifestReader}.
 */
public final class ManifestSchema {
    private static final long UINT32_MAX = 0xffff_ffffL;

    /** The reader takes every scalar as text, so {@code rack: 7} and {@code expectStatus: 200} need no quotes. */
    private static final String TEXT = "{\"type\": [\"string\", \"number\", \"boolean\", \"null\"]}";

    private static final String WHOLE_NUMBER =
            "\"type\": [\"integer\", \"string\", \"null\"], \"pattern\": %s, \"minimum\": 0"
                    .formatted(pattern(ScalarText.WHOLE_NUMBER));

    /** Sorted by message name, so that the output is deterministic. */
    private final Map<String, String> definitions = new TreeMap<>();

    private final Map<String, String> descriptions;

    private ManifestSchema(Map<String, String> descriptions) {
        this.descriptions = descriptions;
    }

    /** Returns the schema as JSON text. */
    public static String write() {
        try (InputStream file = Objects.requireNonNull(ManifestSchema.class.getResourceAsStream("descriptions.txt"))) {
            return write(new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" ", 2))
                    .collect(Collectors.toMap(entry -> entry[0], entry -> entry[1])));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the client's jar", e);
        }
    }

    /** Returns the schema with the given descriptions, keyed by full field name. */
    static String write(Map<String, String> descriptions) {
        var schema = new ManifestSchema(descriptions);
        String site = schema.body(Site.getDescriptor(), "  ");
        String definitions = schema.definitions.entrySet().stream()
                .map(entry -> "    \"%s\": %s".formatted(entry.getKey(), entry.getValue()))
                .collect(Collectors.joining(",\n"));
        return """
                {
                  "$schema": "https://json-schema.org/draft/2020-12/schema",
                  "title": "quorumlb manifest",
                %s,
                  "$defs": {
                %s
                  }
                }
                """.formatted(site, definitions);
    }

    /**
     * Returns the keywords of an object's schema. Editors complete the camel-case names; the other cases refer to them.
     */
    private String body(Descriptor message, String indent) {
        boolean root = message.equals(Site.getDescriptor());
        String self = root ? "#" : "#/$defs/" + message.getName();
        List<String> properties = new ArrayList<>();
        List<String> patterns = new ArrayList<>();
        for (ManifestKey key : ManifestKey.of(message)) {
            properties.add("%s  \"%s\": %s".formatted(indent, key.name(), described(key, type(key))));
            List<String> spellings = key.spellings();
            if (spellings.size() > 1) {
                patterns.add("%s  %s: {\"$ref\": \"%s/properties/%s\"}"
                        .formatted(
                                indent,
                                pattern(String.join("|", spellings.subList(1, spellings.size()))),
                                self,
                                key.name()));
            }
        }
        patterns.add("%s  \"^<<$\": {\"type\": [\"object\", \"array\"]}".formatted(indent));
        if (root) {
            patterns.add("%s  \"^%s\": true".formatted(indent, ManifestKey.EXTENSION_PREFIX));
        }
        return Stream.of(
                        "\"type\": [\"object\", \"null\"]",
                        "\"additionalProperties\": false",
                        "\"properties\": {\n%s\n%s}".formatted(String.join(",\n", properties), indent),
                        "\"patternProperties\": {\n%s\n%s}".formatted(String.join(",\n", patterns), indent))
                .collect(Collectors.joining(",\n" + indent, indent, ""));
    }

    /** Adds the field's description to a schema, which is a JSON object with at least one keyword. */
    private String described(ManifestKey key, String schema) {
        String description = descriptions.get(key.field().getFullName());
        return description == null
                ? schema
                : "{\"description\": \"%s\", %s"
                        .formatted(description.replace("\\", "\\\\").replace("\"", "\\\""), schema.substring(1));
    }

    private String type(ManifestKey key) {
        if (key.field().isMapField()) {
            return "{\"type\": [\"object\", \"null\"], \"patternProperties\": {\"^<<$\": true}, \"additionalProperties\": %s}"
                    .formatted(TEXT);
        }
        List<String> forms = new ArrayList<>();
        if (key.syntax() == ManifestKey.Syntax.JSON) {
            forms.addAll(jsonForms(key.field()));
        }
        key.shorthand().ifPresent(shorthand -> {
            forms.add(stringForm(shorthand.pattern().pattern()));
            shorthand.unquotedSchema().ifPresent(forms::add);
        });
        String single = forms.size() == 1 ? forms.getFirst() : "{\"anyOf\": [%s]}".formatted(String.join(", ", forms));
        return key.field().isRepeated() ? "{\"type\": [\"array\", \"null\"], \"items\": %s}".formatted(single) : single;
    }

    private List<String> jsonForms(FieldDescriptor field) {
        return switch (field.getType()) {
            case STRING -> List.of(TEXT);
            case UINT32 -> List.of("{%s, \"maximum\": %d}".formatted(WHOLE_NUMBER, UINT32_MAX));
            case UINT64 -> List.of("{%s}".formatted(WHOLE_NUMBER));
            case BOOL ->
                List.of(
                        "{\"type\": \"boolean\"}",
                        stringForm(ScalarText.anyCase(BooleanText.TRUE) + "|" + ScalarText.anyCase(BooleanText.FALSE)));
            case BYTES -> List.of("{\"type\": [\"string\", \"null\"], \"contentEncoding\": \"base64\"}");
            case ENUM -> enumForms(field.getEnumType());
            case MESSAGE -> List.of(reference(field.getMessageType()));
            default -> throw new IllegalStateException("unsupported manifest field type " + field.getType());
        };
    }

    /** Editors offer the short names; the pattern also admits them in any case, and the full names. */
    private static List<String> enumForms(EnumDescriptor type) {
        List<String> shortNames = ScalarText.shortNames(type);
        String fullNames =
                type.getValues().stream().map(EnumValueDescriptor::getName).collect(Collectors.joining("|"));
        return List.of(
                "{\"enum\": [\"%s\"]}".formatted(String.join("\", \"", shortNames)),
                stringForm(ScalarText.anyCase(shortNames) + "|" + fullNames));
    }

    private static String stringForm(String expression) {
        return "{\"type\": [\"string\", \"null\"], \"pattern\": %s}".formatted(pattern(expression));
    }

    /** Returns a regular expression as a JSON string that must match the whole value. */
    private static String pattern(String expression) {
        return "\"^(?:%s)$\"".formatted(expression.replace("\\", "\\\\"));
    }

    private String reference(Descriptor message) {
        if (!definitions.containsKey(message.getName())) {
            // Register the name first, because a message may refer to itself.
            definitions.put(message.getName(), "");
            definitions.put(message.getName(), "{\n%s\n    }".formatted(body(message, "      ")));
        }
        return "{\"$ref\": \"#/$defs/%s\"}".formatted(message.getName());
    }
}
