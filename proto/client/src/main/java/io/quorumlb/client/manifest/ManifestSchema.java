package io.quorumlb.client.manifest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorumlb.proto.v1.Protocol;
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
import org.jspecify.annotations.Nullable;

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

    private static final String SECRET_REFERENCE = "{\"$ref\": \"#/$defs/Secret\"}";

    private static final String SECRET = """
            {
                  "type": "object",
                  "additionalProperties": false,
                  "oneOf": [{"required": ["env"]}, {"required": ["file"]}],
                  "properties": {
                    "env": {"description": "The client's environment variable that holds the secret.", "type": "string"},
                    "file": {"description": "The client's file that holds the secret, relative to the manifest.", "type": "string"},
                    "format": {"description": "The whole value, with {} in place of the secret.", "type": "string", "pattern": "[{][}]"}
                  }
                }\
            """;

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
        schema.defineServices();
        String site = schema.body(
                "#",
                ManifestKey.of(Site.getDescriptor()),
                List.of(Map.entry(
                        ServiceKeys.SERVICES,
                        "{\"type\": [\"array\", \"null\"], \"items\": {\"$ref\": \"#/$defs/Service\"}}")),
                "  ");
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

    private void defineServices() {
        String protocols = ScalarText.anyCase(ScalarText.shortNames(Protocol.getDescriptor()));
        String protocol = "(?:%s|PROTOCOL_[A-Z]+)".formatted(protocols);
        define(
                "Service",
                Stream.concat(ServiceKeys.LISTENER.stream(), ServiceKeys.POOL.stream())
                        .toList(),
                List.of(
                        Map.entry(
                                ServiceKeys.MEMBERS,
                                "{\"type\": [\"array\", \"null\"], \"items\": {\"anyOf\": [{\"type\": \"string\"}, {\"$ref\": \"#/$defs/ServiceMember\"}]}}"),
                        Map.entry(
                                ServiceKeys.PROTOCOL,
                                "{\"anyOf\": [{\"enum\": [\"tcp\", \"udp\", \"tcp,udp\", \"any\"]}, %s, {\"type\": \"array\", \"items\": %s}]}"
                                        .formatted(
                                                stringForm("%1$s(?: *, *%1$s)*".formatted(protocol)),
                                                stringForm(protocol))),
                        Map.entry(
                                ServiceKeys.PORTS,
                                "{\"type\": [\"array\", \"string\", \"integer\", \"null\"], \"items\": {\"type\": [\"string\", \"integer\"]}}"),
                        Map.entry(ServiceKeys.SEGMENT, TEXT),
                        Map.entry(ServiceKeys.CHECK_PORTS, "{\"type\": [\"boolean\", \"null\"]}")));
        define("ServiceMember", ServiceKeys.MEMBER, List.of());
        definitions.put("Secret", SECRET);
    }

    private void define(String name, List<ManifestKey> keys, List<Map.Entry<String, String>> others) {
        // Register the name first, because a message may refer to itself.
        definitions.put(name, "");
        definitions.put(name, "{\n%s\n    }".formatted(body("#/$defs/" + name, keys, others, "      ")));
    }

    /**
     * Returns the keywords of an object's schema. Editors complete the camel-case names; the other cases refer to them.
     *
     * @param others the schemas of the keys that set no single field
     */
    private String body(String self, List<ManifestKey> keys, List<Map.Entry<String, String>> others, String indent) {
        boolean root = self.equals("#");
        List<String> properties = new ArrayList<>();
        List<String> patterns = new ArrayList<>();
        others.forEach(other -> properties.add("%s  \"%s\": %s"
                .formatted(
                        indent,
                        other.getKey(),
                        described(ServiceKeys.DESCRIPTIONS.get(other.getKey()), other.getValue()))));
        for (ManifestKey key : keys) {
            String description = descriptions.get(key.field().getFullName());
            String type = type(key);
            if (self.startsWith("#/$defs/Service")) {
                if (ServiceKeys.FILTERS.containsKey(key.field())) {
                    type = "{\"anyOf\": [%s, {\"type\": \"array\", \"items\": {\"type\": \"string\"}}]}"
                            .formatted(type);
                }
                description = ServiceKeys.DESCRIPTIONS.getOrDefault(key.field().getFullName(), description);
            }
            properties.add("%s  \"%s\": %s".formatted(indent, key.name(), described(description, type)));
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

    /** Adds a description to a schema, which is a JSON object with at least one keyword. */
    private static String described(@Nullable String description, String schema) {
        return description == null
                ? schema
                : "{\"description\": \"%s\", %s"
                        .formatted(description.replace("\\", "\\\\").replace("\"", "\\\""), schema.substring(1));
    }

    private String type(ManifestKey key) {
        if (key.field().isMapField()) {
            return "{\"type\": [\"object\", \"null\"], \"patternProperties\": {\"^<<$\": true}, \"additionalProperties\": %s}"
                    .formatted(
                            key.field().equals(SecretReader.HEADERS)
                                    ? "{\"anyOf\": [%s, %s]}".formatted(TEXT, SECRET_REFERENCE)
                                    : TEXT);
        }
        List<String> forms = new ArrayList<>();
        if (key.field().equals(SecretReader.STEPS)) {
            forms.add(SECRET_REFERENCE);
            forms.add(
                    "{\"type\": \"object\", \"minProperties\": 1, \"maxProperties\": 1, \"additionalProperties\": false, \"properties\": {\"send\": %1$s, \"expect\": %1$s}}"
                            .formatted(TEXT));
        }
        if (key.syntax() == ManifestKey.Syntax.JSON) {
            forms.addAll(jsonForms(key.field()));
        }
        key.shorthand().ifPresent(shorthand -> {
            forms.add(stringForm(shorthand.pattern().pattern()));
            shorthand.unquotedSchema().ifPresent(forms::add);
        });
        if (SecretReader.takesReference(key)) {
            forms.add(SECRET_REFERENCE);
        }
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
            define(message.getName(), ManifestKey.of(message), List.of());
        }
        return "{\"$ref\": \"#/$defs/%s\"}".formatted(message.getName());
    }
}
