package io.quorumlb.client.manifest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes a message as YAML that {@link ManifestReader} can read, omitting default values. Scalar fields come first, in
 * field order, so that they are not overlooked after a long list.
 */
public final class ManifestWriter {
    private ManifestWriter() {}

    /** Returns the YAML text, with one value per line. */
    public static String write(Message message) {
        return YamlText.of(fields(message));
    }

    private static Map<String, Object> fields(Message message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        message.getAllFields().entrySet().stream()
                .sorted(Comparator.comparing(entry -> isComposite(entry.getKey())))
                .forEach(entry -> fields.put(
                        entry.getKey().getJsonName(),
                        entry.getKey().isMapField() ? entries((List<?>) entry.getValue()) : value(entry.getValue())));
        return fields;
    }

    private static boolean isComposite(FieldDescriptor field) {
        return field.isRepeated() || field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
    }

    /** Returns a string map, sorted by key. */
    private static Map<String, Object> entries(List<?> entries) {
        Map<String, Object> map = new TreeMap<>();
        entries.forEach(entry -> {
            if (entry instanceof MapEntry<?, ?> one) {
                map.put(one.getKey().toString(), value(one.getValue()));
            }
        });
        return map;
    }

    private static Object value(Object value) {
        return switch (value) {
            case List<?> values -> values.stream().map(ManifestWriter::value).toList();
            case Message part -> fields(part);
            case EnumValueDescriptor constant -> constant.getName();
            case ByteString bytes -> Base64.getEncoder().encodeToString(bytes.toByteArray());
            case Integer number -> Integer.toUnsignedLong(number);
            default -> value;
        };
    }
}
