package io.quorumlb.client.manifest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.client.manifest.YamlNode.Mapping;
import io.quorumlb.client.manifest.YamlNode.Scalar;
import io.quorumlb.client.manifest.YamlNode.Sequence;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.text.Suggestions;
import io.quorumlb.text.TextFile;
import io.quorumlb.text.UnreadableFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a manifest: the proto3 JSON form of a {@link Site} written as YAML, with anchors, merge keys and command-line
 * spellings ({@link ManifestKey}). The reader checks names and types; the cluster validates the values and fills in the
 * defaults.
 */
public final class ManifestReader {
    private static final int FILE_BYTES_MAX = 8 << 20;

    private final ManifestErrors errors;
    private final Map<Descriptor, Map<String, ManifestKey>> keys = new HashMap<>();
    private final Site.Builder site = Site.newBuilder();

    /** The field paths to locate, as the API names them. */
    private final Collection<String> pathsToLocate;

    private final Map<String, Integer> located = new HashMap<>();

    /**
     * A key of a mapping with its value.
     *
     * @param source the mapping that contains the key: 0 for the mapping itself, then the merged mappings by precedence
     */
    private record Entry(Scalar key, YamlNode value, int source) {}

    private ManifestReader(String name, String text, Collection<String> pathsToLocate) {
        this.errors = new ManifestErrors(name, text);
        this.pathsToLocate = pathsToLocate;
    }

    /**
     * Returns the objects of all documents in a UTF-8 or UTF-16 file of at most 8 MiB.
     *
     * @throws ManifestException listing every error with its line
     */
    public static Site read(Path file) throws IOException {
        try {
            return read(file.toString(), TextFile.decodeLoosely(TextFile.bytes(file, FILE_BYTES_MAX)));
        } catch (UnreadableFileException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns the objects of all documents in a text.
     *
     * @param name the name of the text, for error messages
     * @throws ManifestException listing every error with its line
     */
    public static Site read(String name, String text) {
        var reader = new ManifestReader(name, text, List.of());
        reader.parse(text);
        reader.errors.throwIfAny();
        return reader.site.build();
    }

    /**
     * Returns the line of each field in a valid manifest. A field that is not written gets the line of the closest
     * enclosing value. Paths of objects that the manifest does not contain are omitted.
     *
     * @param paths field paths as in the API's errors, for example {@code members[web/be1].address}
     */
    public static Map<String, Integer> locate(String text, Collection<String> paths) {
        var reader = new ManifestReader("", text, paths);
        reader.parse(text);
        return Map.copyOf(reader.located);
    }

    private void parse(String text) {
        YamlDocuments.parse(text, this::document, problem -> errors.add(problem.line(), "", problem.message()));
    }

    private void document(YamlNode root) {
        String expected = " is not a manifest: expected segments, pools, members and listeners";
        switch (root) {
            case Mapping mapping -> {
                long earlier = site.getRevision();
                Map<String, Integer> lines = fields(site, mapping, "");
                if (earlier != 0 && earlier != site.getRevision()) {
                    errors.add(
                            lines.getOrDefault("revision", root.line()),
                            "revision",
                            "%d contradicts revision %d of an earlier document: export both again, or keep only one of these lines"
                                    .formatted(site.getRevision(), earlier));
                }
            }
            case Sequence _ -> errors.add(root.line(), "", "a list" + expected);
            case Scalar scalar -> {
                if (!scalar.isNull()) {
                    errors.add(root.line(), "", "'" + scalar.value() + "'" + expected);
                }
            }
        }
    }

    /** Returns the entries of a mapping, followed by the entries from its merge keys. */
    private List<Entry> entries(Mapping mapping, String path) {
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

    /** Reads a mapping into a message, and returns the line of each field. */
    private Map<String, Integer> fields(Message.Builder message, Mapping mapping, String path) {
        Map<String, Integer> lines = new HashMap<>();
        Map<FieldDescriptor, Integer> sources = new HashMap<>();
        for (Entry entry : entries(mapping, path)) {
            if (errors.isFull()) {
                break;
            }
            if (path.isEmpty() && entry.key().value().startsWith(ManifestKey.EXTENSION_PREFIX)) {
                continue;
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
        Map<String, ManifestKey> known = keys.computeIfAbsent(message, _ -> {
            Map<String, ManifestKey> bySpelling = new LinkedHashMap<>();
            ManifestKey.of(message).forEach(key -> key.spellings().forEach(spelling -> bySpelling.put(spelling, key)));
            return bySpelling;
        });
        if (!known.containsKey(scalar.value())) {
            List<String> names = message.getFields().stream()
                    .map(FieldDescriptor::getJsonName)
                    .toList();
            String hint = Suggestions.closest(scalar.value(), List.copyOf(known.keySet()))
                    .map("did you mean '%s'?"::formatted)
                    .orElse("valid fields: " + String.join(", ", names)
                            + (path.isEmpty() ? "; keys that begin with x- are ignored and can hold anchors" : ""));
            errors.add(scalar.line(), path, "unknown field '%s', %s".formatted(scalar.value(), hint));
        }
        return Optional.ofNullable(known.get(scalar.value()));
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
                single(value, path);
            } else if (value instanceof Sequence list) {
                for (int index = 0; index < list.items().size() && !errors.isFull(); index++) {
                    single(list.items().get(index), path + "[" + index + "]");
                }
            } else {
                errors.add(
                        value.line(), path, "expected a list: start each entry with '- ', or put the entries in [ ]");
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
                    message.addRepeatedField(
                            field,
                            message.newBuilderForField(field)
                                    .setField(
                                            field.getMessageType().findFieldByNumber(1),
                                            pair.key().value())
                                    .setField(field.getMessageType().findFieldByNumber(2), text.value())
                                    .build());
                } else {
                    rejectCollection(pair.value(), inside);
                }
            }
        }

        private void single(YamlNode value, String at) {
            try {
                if (value instanceof Scalar scalar && expand(scalar)) {
                    return;
                }
                if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                    nested(value, at);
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
            Map<String, Integer> inner = fields(part, mapping, at);
            Message built = part.build();
            store(built);
            if (message instanceof Site.Builder) {
                locate(field, built, mapping.line(), inner);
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

    /**
     * Reports a list or mapping in place of a single value: unquoted, an address such as [fd00::1]:80 starts a list.
     */
    private void rejectCollection(YamlNode value, String path) {
        if (errors.isFull()) {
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

    private void locate(FieldDescriptor list, Message object, int objectLine, Map<String, Integer> lines) {
        if (pathsToLocate.isEmpty()) {
            return;
        }
        Object name = object.getField(object.getDescriptorForType().findFieldByName("name"));
        String prefix = "%s[%s]"
                .formatted(list.getName(), object instanceof Member member ? member.getPool() + "/" + name : name);
        for (String path : pathsToLocate) {
            if (path.equals(prefix) || path.startsWith(prefix + ".")) {
                String field = path.substring(Math.min(path.length(), prefix.length() + 1));
                while (!lines.containsKey(field) && field.contains(".")) {
                    field = field.substring(0, field.lastIndexOf('.'));
                }
                located.put(path, lines.getOrDefault(field, objectLine));
            }
        }
    }
}
