package io.quorumlb.client.manifest;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Site;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The lines of a manifest's objects and their fields, by the paths that the API's errors use. */
final class ObjectLines {
    private final ManifestErrors errors;
    private final Map<String, Lines> objects = new HashMap<>();

    private record Lines(int object, Map<String, Integer> fields, boolean ofService) {}

    ObjectLines(ManifestErrors errors) {
        this.errors = errors;
    }

    /** Returns for example {@code members[web/be1]}. */
    static String path(Message object) {
        FieldDescriptor list = Site.getDescriptor().getFields().stream()
                .filter(field -> field.isRepeated() && field.getMessageType().equals(object.getDescriptorForType()))
                .findFirst()
                .orElseThrow();
        Object name = object.getField(object.getDescriptorForType().findFieldByName("name"));
        return "%s[%s]"
                .formatted(list.getName(), object instanceof Member member ? member.getPool() + "/" + name : name);
    }

    /** Records an object of the long form. */
    void add(Message object, int line, Map<String, Integer> fields) {
        put(object, new Lines(line, fields, false));
    }

    /** Records an object that a service defines. */
    void addOfService(Message object, int line, Map<String, Integer> fields) {
        put(object, new Lines(line, fields, true));
    }

    /** The cluster reports other duplicates, but it cannot know that a service or another file is the second definition. */
    private void put(Message object, Lines lines) {
        String path = path(object);
        Lines earlier = objects.put(path, lines);
        if (earlier == null) {
            return;
        }
        ManifestPosition first = errors.position(Math.min(earlier.object(), lines.object()));
        int second = Math.max(earlier.object(), lines.object());
        if (!first.file().equals(errors.position(second).file())) {
            errors.add(second, path, "is already defined in %s: rename or remove one".formatted(first));
        } else if (earlier.ofService() || lines.ofService()) {
            errors.add(
                    second,
                    path,
                    "is already defined in line %d, because a service defines a pool and a listener of its name: rename or remove one"
                            .formatted(first.line()));
        }
    }

    /** Returns the line of a field, or else of the closest enclosing value; empty if the object is unknown. */
    Optional<Integer> find(String path) {
        int end = path.contains("].") ? path.indexOf("].") + 1 : path.length();
        return Optional.ofNullable(objects.get(path.substring(0, end))).map(lines -> {
            String field = path.substring(Math.min(path.length(), end + 1));
            while (!lines.fields().containsKey(field) && field.contains(".")) {
                field = field.substring(0, field.lastIndexOf('.'));
            }
            return lines.fields().getOrDefault(field, lines.object());
        });
    }
}
