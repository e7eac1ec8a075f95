package io.quorumlb.client.manifest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.proto.v1.Site;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders docs/reference/manifest.md. */
final class ManifestPage {
    private static final Pattern IGNORED = Pattern.compile("[Ii]gnored on (create|input)");
    private static final Pattern IDENTIFIER = Pattern.compile("\\b(?:[a-z]+(?:_[a-z]+)+|[A-Z]+(?:_[A-Z0-9]+)+)\\b");

    private static final String INTRODUCTION = """
            # Manifest reference

            <!-- Generated from model.proto and site.proto by ManifestReferenceTest; run 'make docs'. -->

            A manifest is the YAML or JSON file that `lbctl apply` reads and `lbctl export` writes. [Manifests](../configuration/manifests.md) describes the workflow. [site.schema.json](../site.schema.json), which `lbctl schema` prints, gives editors completion and these descriptions.

            ## Syntax

            - A manifest is the proto3 JSON form of the message `Site`, with [`services`](#services) as an additional key. The documents of one file are merged.
            - Keys may be in camel, snake or kebab case: `minEligible`, `min_eligible`, `min-eligible`.
            - Enum values may be short (`tcp`) or full (`PROTOCOL_TCP`).
            - A boolean is `true`, `yes`, `on`, `false`, `no` or `off`, in any case. The field's type decides, so `name: no` is a name.
            - A key that ends in `Millis` takes milliseconds or a duration with units (`ms`, `s`, `m`, `h`, `d`), such as `1.5s` or `1h30m`. Its aliases require the unit, `interval: 2s`, and take `0` only where it turns something off.
            - Bytes are Base64. Aliases that end in `Text` take UTF-8 text, and those that end in `Hex` take hexadecimal digits.
            - `[fd00:20::2]:8080` needs no quotes for lbctl, but it does for editors and other YAML tools.
            - A member's address may be a [host name](../configuration/manifests.md#host-names), which the client resolves.
            - A monitor's path, header, step, `payloadText`, `payloadHex`, `expectText` or `expectHex` may be a [reference to a secret](../configuration/manifests.md#secrets): `{env: NAME}` or `{file: PATH}`, with an optional `format`.
            - Anchors, aliases and merge keys work within a document. Top-level keys that begin with `x-` are ignored and can hold anchors. Custom tags are not supported.
            - A file may be UTF-8 or UTF-16, with comments in any encoding, and at most 8 MiB. With its aliases expanded it may have 1,500,000 values, 16 MiB and 64 levels.

            The Default column shows the value that a new object gets if the key is omitted. A dash means that the field stays unset, or that its description gives the rule.
            """;

    private final ProtoComments comments;
    private final StringBuilder page = new StringBuilder(INTRODUCTION);
    private final Set<EnumDescriptor> enums = new LinkedHashSet<>();

    private ManifestPage(ProtoComments comments) {
        this.comments = comments;
    }

    /**
     * Returns the page.
     *
     * @param minimal a manifest with one object of each kind and only the fields that it needs
     * @param stored the cluster's export after applying it
     */
    static String render(ProtoComments comments, Site minimal, Site stored) {
        var renderer = new ManifestPage(comments);
        renderer.services();
        renderer.section(minimal, stored.toBuilder().clearRevision().build(), "");
        renderer.page.append("\n## Enum values\n");
        renderer.enums.forEach(renderer::values);
        return renderer.page.toString();
    }

    private void services() {
        page.append("\n## Services\n\nPath: `services[]`. %s The client expands it, so the API has no such field.\n\n"
                .formatted(ServiceKeys.DESCRIPTIONS.get(ServiceKeys.SERVICES)));
        page.append("| Key | Meaning |\n|---|---|\n");
        List<ManifestKey> keys = Stream.concat(ServiceKeys.LISTENER.stream(), ServiceKeys.POOL.stream())
                .toList();
        describedRows(keys);
        ServiceKeys.OWN.forEach(
                key -> page.append("| `%s` | %s |\n".formatted(key, ServiceKeys.DESCRIPTIONS.get(key))));
        otherKeys(ServiceKeys.LISTENER);
        otherKeys(ServiceKeys.POOL);
        page.append("\nA member that is written as an object has these keys:\n\n| Key | Meaning |\n|---|---|\n");
        describedRows(ServiceKeys.MEMBER);
        otherKeys(ServiceKeys.MEMBER);
    }

    private void describedRows(List<ManifestKey> keys) {
        keys.stream()
                .filter(key -> ServiceKeys.DESCRIPTIONS.containsKey(key.field().getFullName()))
                .forEach(key -> page.append("| `%s` | %s |\n"
                        .formatted(
                                key.name(),
                                ServiceKeys.DESCRIPTIONS.get(key.field().getFullName()))));
    }

    private void otherKeys(List<ManifestKey> keys) {
        page.append("| %s | As in %s. |\n"
                .formatted(
                        keys.stream()
                                .map(ManifestKey::field)
                                .distinct()
                                .filter(field -> !ServiceKeys.DESCRIPTIONS.containsKey(field.getFullName()))
                                .map(field -> "`" + field.getJsonName().replace("Millis", "") + "`")
                                .collect(Collectors.joining(", ")),
                        link(keys.getFirst().field().getContainingType().getName())));
    }

    private void section(Message given, Message stored, String path) {
        Descriptor type = given.getDescriptorForType();
        page.append("\n## %s\n\n%s%s\n\n"
                .formatted(
                        type.getName(),
                        path.isEmpty() ? "" : "Path: `%s`. ".formatted(path),
                        markdown(comments.of(type))));
        page.append("| Key | Type | Default | Meaning and limits |\n|---|---|---|---|\n");
        List<String> ignored = new ArrayList<>();
        List<FieldDescriptor> nested = new ArrayList<>();
        for (FieldDescriptor field : type.getFields()) {
            if (IGNORED.matcher(comments.describe(field)).find()) {
                ignored.add("`" + field.getJsonName() + "`");
                continue;
            }
            row(field, path.isEmpty() ? "-" : defaultOf(field, given, stored));
            if (field.getType() == FieldDescriptor.Type.MESSAGE && !field.isMapField()) {
                nested.add(field);
            }
        }
        if (!ignored.isEmpty()) {
            page.append("\nSet by the cluster and ignored in a manifest: %s.\n".formatted(String.join(", ", ignored)));
        }
        for (FieldDescriptor field : nested) {
            section(
                    child(given, field),
                    child(stored, field),
                    (path.isEmpty() ? "" : path + ".") + field.getJsonName() + (field.isRepeated() ? "[]" : ""));
        }
    }

    private static Message child(Message parent, FieldDescriptor field) {
        if (!field.isRepeated()) {
            return (Message) parent.getField(field);
        }
        return parent.getRepeatedFieldCount(field) > 0
                ? (Message) parent.getRepeatedField(field, 0)
                : parent.toBuilder().newBuilderForField(field).build();
    }

    private void row(FieldDescriptor field, String defaultValue) {
        String description = comments.describe(field);
        if (description.isEmpty()) {
            throw new AssertionError(field.getFullName() + " needs a comment in its .proto file");
        }
        List<ManifestKey> keys = ManifestKey.of(field.getContainingType()).stream()
                .filter(key -> key.field().equals(field))
                .toList();
        String names = keys.stream().map(key -> "`" + key.name() + "`").collect(Collectors.joining(", "));
        String shorthand = keys.getFirst()
                .shorthand()
                .filter(_ -> !field.getName().endsWith("_millis"))
                .map(accepted -> " Also accepts %s.".formatted(accepted.expected()))
                .orElse("");
        page.append("| %s | %s | %s | %s%s |\n"
                .formatted(names, type(field), defaultValue, markdown(description), shorthand));
    }

    private String type(FieldDescriptor field) {
        if (field.isMapField()) {
            return "map of strings";
        }
        String single = switch (field.getType()) {
            case MESSAGE -> link(field.getMessageType().getName());
            case ENUM -> {
                enums.add(field.getEnumType());
                yield link(field.getEnumType().getName());
            }
            case UINT32, UINT64 -> field.getName().endsWith("_millis") ? "duration" : "integer";
            case BOOL -> "boolean";
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
        return field.isRepeated() ? "list of " + single : single;
    }

    private static String link(String name) {
        return "[%s](#%s)".formatted(name, name.toLowerCase(Locale.ROOT));
    }

    private static String defaultOf(FieldDescriptor field, Message given, Message stored) {
        if (field.isRepeated() || field.getType() == FieldDescriptor.Type.MESSAGE || given.hasField(field)) {
            return "-";
        }
        if (!stored.hasField(field)) {
            return field.getType() == FieldDescriptor.Type.BOOL ? "`false`" : "-";
        }
        Object value = stored.getField(field);
        return "`%s`".formatted(value instanceof EnumValueDescriptor constant ? ScalarText.shortName(constant) : value);
    }

    private void values(EnumDescriptor type) {
        page.append("\n### %s\n\n| Value | Full name | Meaning |\n|---|---|---|\n".formatted(type.getName()));
        for (EnumValueDescriptor value : type.getValues()) {
            String meaning = markdown(comments.of(type, value));
            if (value.getNumber() != 0 || !meaning.isEmpty()) {
                page.append("| %s | `%s` | %s |\n"
                        .formatted(
                                value.getNumber() == 0 ? "(omitted)" : "`" + ScalarText.shortName(value) + "`",
                                value.getName(),
                                meaning));
            }
        }
    }

    private static String markdown(String comment) {
        return IDENTIFIER.matcher(comment).replaceAll("`$0`").replace("|", "\\|");
    }
}
