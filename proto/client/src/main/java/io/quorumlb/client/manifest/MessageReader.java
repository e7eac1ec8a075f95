package io.quorumlb.client.manifest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.client.manifest.YamlNode.Mapping;
import io.quorumlb.client.manifest.YamlNode.Scalar;
import io.quorumlb.client.manifest.YamlNode.Sequence;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.text.Suggestions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads YAML mappings into messages, by their {@link ManifestKey}s. */
final class MessageReader {
    private final ManifestErrors errors;
    private final ObjectLines objects;
    private final SecretReader secrets;
    private final Map<Descriptor, Map<String, ManifestKey>> keys = new HashMap<>();

    /**
     * A key of a mapping with its value.
     *
     * @param source the mapping that contains the key: 0 for the mapping itself, then the merged mappings by precedence
     */
    record Entry(Scalar key, YamlNode value, int source) {}

    MessageReader(ManifestErrors errors, ObjectLines objects, SecretReader secrets) {
        this.errors = errors;
        this.objects = objects;
        this.secrets = secrets;
    }

    /** Returns the entries of a mapping, followed by the entries from its merge keys. */
    List<Entry> entries(Mapping mapping, String path) {
        List<Entry> entries = new ArrayList<>();
        collect(mapping, path, 0, entries);
        return entries;
    }

    /** Returns the next unused source number. */
    private int collect(Mapping mapping, String path, int source, List<Entry> entries) {
        List<YamlNode> merged = new ArrayList<>();
        for (YamlNode.Entry entry : mapping.entries()) {
            if (!(entry.key() instanceof Scalar key)) {
                errors.add(entry.key().line(), path, "expected a field name");
            } else if (key.isMergeKey()) {
                merged.addAll(entry.value() instanceof Sequence list ? list.items() : List.of(entry.value()));
            } else {
                entries.add(new Entry(key, entry.value(), source));
            }
        }
        int next = source + 1;
        for (YamlNode node : merged) {
            if (node instanceof Mapping other) {
                next = collect(other, path, next, entries);
            } else {
                errors.add(node.line(), path, "<< takes a mapping or a list of mappings, as in '<<: *defaults'");
            }
        }
        return next;
    }

    /** Returns the entry for a key that is not a field; empty if it is absent or null. */
    Optional<Entry> entry(List<Entry> entries, String key, String path) {
        List<Entry> found = entries.stream()
                .filter(entry -> entry.key().value().equals(key))
                .toList();
        if (found.size() > 1 && found.get(0).source() == found.get(1).source()) {
            errors.add(found.get(1).key().line(), path.isEmpty() ? key : path + "." + key, "is set twice");
        }
        return found.stream().findFirst().filter(entry -> !(entry.value() instanceof Scalar value && value.isNull()));
    }

    /** Returns the items of a list; none, with an error, if the value is no list. */
    List<YamlNode> items(YamlNode value, String path) {
        if (value instanceof Sequence list) {
            return list.items();
        }
        errors.add(value.line(), path, "expected a list: start each entry with '- ', or put the entries in [ ]");
        return List.of();
    }

    /** Reads entries into a message, and returns the line of each field. */
    Map<String, Integer> fields(Message.Builder message, List<Entry> entries, String path) {
        Map<String, Integer> lines = new HashMap<>();
        Map<FieldDescriptor, Integer> sources = new HashMap<>();
        for (Entry entry : entries) {
            if (errors.isFull()) {
                break;
            }
            key(message.getDescriptorForType(), entry.key(), path).ifPresent(key -> {
                var target = new Target(
                        message, key, path.isEmpty() ? key.name() : path + "." + key.name(), entry, sources, lines);
                if (target.claim(key.field())) {
                    target.read();
                }
            });
        }
        return lines;
    }

    private Optional<ManifestKey> key(Descriptor message, Scalar scalar, String path) {
        Map<String, ManifestKey> known =
                keys.computeIfAbsent(message, _ -> ManifestKey.bySpelling(ManifestKey.of(message)));
        if (!known.containsKey(scalar.value())) {
            List<String> others = path.isEmpty() ? List.of(ServiceKeys.SERVICES) : List.of();
            String valid = Stream.concat(
                            others.stream(), message.getFields().stream().map(FieldDescriptor::getJsonName))
                    .collect(Collectors.joining(", "));
            rejectKey(
                    scalar,
                    path,
                    Stream.concat(known.keySet().stream(), others.stream()).toList(),
                    "valid fields: " + valid
                            + (path.isEmpty() ? "; keys that begin with x- are ignored and can hold anchors" : ""));
        }
        return Optional.ofNullable(known.get(scalar.value()));
    }

    /** Reports an unknown key, with the closest known one or else the given hint. */
    void rejectKey(Scalar key, String path, List<String> known, String hint) {
        errors.add(
                key.line(),
                path,
                "unknown field '%s', %s"
                        .formatted(
                                key.value(),
                                Suggestions.closest(key.value(), known)
                                        .map("did you mean '%s'?"::formatted)
                                        .orElse(hint)));
    }

    /** Returns the address in an unquoted {@code [fd00::1]}, which YAML reads as a list; any other value unchanged. */
    static YamlNode withoutBrackets(YamlNode value) {
        return value instanceof Sequence list
                        && list.items().size() == 1
                        && list.items().getFirst() instanceof Scalar address
                        && address.plain()
                        && address.value().matches("[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*")
                ? address
                : value;
    }

    /** One key of one message, while its value is read. */
    private final class Target {
        private final Message.Builder message;
        private final ManifestKey key;
        private final FieldDescriptor field;
        private final String path;
        private final Entry entry;
        private final Map<FieldDescriptor, Integer> sources;
        private final Map<String, Integer> lines;

        Target(
                Message.Builder message,
                ManifestKey key,
                String path,
                Entry entry,
                Map<FieldDescriptor, Integer> sources,
                Map<String, Integer> lines) {
            this.message = message;
            this.key = key;
            this.field = key.field();
            this.path = path;
            this.entry = entry;
            this.sources = sources;
            this.lines = lines;
        }

        /**
         * Returns true if the field is still unset. Setting it twice in one mapping is an error; a merged value is
         * overridden.
         */
        boolean claim(FieldDescriptor claimed) {
            Integer earlier = sources.putIfAbsent(claimed, entry.source());
            if (earlier == null) {
                lines.put(claimed.getName(), entry.key().line());
            } else if (earlier == entry.source()) {
                String subject = claimed.equals(field) ? "" : claimed.getJsonName() + " ";
                errors.add(entry.key().line(), path, subject + "is set twice");
            }
            return earlier == null;
        }

        void read() {
            YamlNode value = entry.value();
            if (value instanceof Scalar scalar && scalar.isNull()) {
                return;
            }
            if (field.isMapField()) {
                map(value);
            } else if (!field.isRepeated()) {
                single(field.getName().startsWith("vip") ? withoutBrackets(value) : value, path);
            } else {
                List<YamlNode> items = items(value, path);
                for (int index = 0; index < items.size() && !errors.isFull(); index++) {
                    single(items.get(index), path + "[" + index + "]");
                }
            }
        }

        /** Reads a map of strings; in its entry messages the key is field 1 and the value field 2. */
        private void map(YamlNode value) {
            if (!(value instanceof Mapping mapping)) {
                errors.add(value.line(), path, "expected a map, as in 'site: a'");
                return;
            }
            Map<String, Integer> seen = new HashMap<>();
            for (Entry pair : entries(mapping, path)) {
                String inside = path + "." + pair.key().value();
                Integer earlier = seen.putIfAbsent(pair.key().value(), pair.source());
                if (earlier != null) {
                    if (earlier == pair.source()) {
                        errors.add(pair.key().line(), inside, "is set twice");
                    }
                } else if (pair.value() instanceof Scalar text) {
                    put(pair.key().value(), text.value());
                } else if (pair.value() instanceof Mapping reference && field.equals(SecretReader.HEADERS)) {
                    secrets.header(pair.key().value(), reference, inside)
                            .ifPresent(secret -> put(pair.key().value(), secret));
                } else {
                    rejectCollection(pair.value(), inside);
                }
            }
        }

        private void put(String name, String text) {
            message.addRepeatedField(
                    field,
                    message.newBuilderForField(field)
                            .setField(field.getMessageType().findFieldByNumber(1), name)
                            .setField(field.getMessageType().findFieldByNumber(2), text)
                            .build());
        }

        private void single(YamlNode value, String at) {
            try {
                if (value instanceof Scalar scalar && expand(scalar)) {
                    return;
                }
                if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                    nested(value, at);
                } else if (value instanceof Mapping reference && field.equals(SecretReader.STEPS)) {
                    secrets.step(reference, at).ifPresent(this::store);
                } else if (value instanceof Mapping reference
                        && SecretReader.takesReference(key)
                        && SecretReader.isReference(reference)) {
                    secrets.single(key, reference, at).ifPresent(this::store);
                } else if (value instanceof Sequence && ServiceKeys.FILTERS.containsKey(field)) {
                    errors.add(
                            value.line(),
                            at,
                            "only a service takes networks here: define them under prefixLists, and give that name");
                } else if (!(value instanceof Scalar scalar)) {
                    rejectCollection(value, at);
                } else if (key.syntax() == ManifestKey.Syntax.JSON) {
                    store(ScalarText.parse(field, scalar.value()));
                } else {
                    errors.add(
                            value.line(),
                            at,
                            "'%s' is not %s"
                                    .formatted(
                                            scalar.value(),
                                            key.shorthand().orElseThrow().expected()));
                }
            } catch (IllegalArgumentException e) {
                errors.add(value.line(), at, e.getMessage() + shorthandHint());
            }
        }

        /** Sets the fields of the key's shorthand and returns true, if the value matches the shorthand. */
        private boolean expand(Scalar value) {
            Optional<Message> expanded = key.shorthand().flatMap(shorthand -> shorthand.expand(value.value(), message));
            expanded.ifPresent(fields -> {
                Message.Builder unclaimed = fields.toBuilder();
                for (FieldDescriptor set : fields.getAllFields().keySet()) {
                    if (!set.equals(field) && !claim(set)) {
                        unclaimed.clearField(set);
                    }
                }
                message.mergeFrom(unclaimed.build());
            });
            return expanded.isPresent();
        }

        private void nested(YamlNode value, String at) {
            if (!(value instanceof Mapping mapping)) {
                String found = value instanceof Scalar scalar ? "'" + scalar.value() + "'" : "a list";
                errors.add(
                        value.line(),
                        at,
                        "expected an object with 'key: value' fields, but found " + found + shorthandHint());
                return;
            }
            Message.Builder part = message.newBuilderForField(field);
            Map<String, Integer> inner = fields(part, entries(mapping, at), at);
            Message built = part.build();
            store(built);
            if (message instanceof Site.Builder) {
                objects.add(built, mapping.line(), inner);
            } else if (!field.isRepeated()) {
                inner.forEach((name, line) -> lines.put(field.getName() + "." + name, line));
            }
        }

        private void store(Object value) {
            if (field.isRepeated()) {
                message.addRepeatedField(field, value);
            } else {
                message.setField(field, value);
            }
        }

        private String shorthandHint() {
            return key.shorthand()
                    .filter(_ -> key.syntax() == ManifestKey.Syntax.JSON)
                    .map(shorthand -> "; also accepted: " + shorthand.expected())
                    .orElse("");
        }
    }

    /** Reports a list or mapping in place of a single value. */
    private void rejectCollection(YamlNode value, String path) {
        if (errors.isFull()) {
            return;
        }
        if (value instanceof Mapping mapping && SecretReader.isReference(mapping)) {
            errors.add(
                    value.line(),
                    path,
                    "only a monitor's path, headers, steps and bytes in text or hex can come from a file or a variable: write the value here");
            return;
        }
        int column = switch (value) {
            case Sequence list -> list.column();
            case Mapping mapping -> mapping.column();
            case Scalar _ -> 0;
        };
        String line = errors.line(value.line());
        String written = line.substring(Math.min(column, line.length()));
        String hint = written.startsWith("[") || written.startsWith("{")
                ? "; a string that begins with %s must be quoted: \"%s\""
                        .formatted(
                                written.charAt(0),
                                written.replaceFirst("\\s+#.*", "").strip())
                : "";
        errors.add(value.line(), path, "expected a single value" + hint);
    }
}
