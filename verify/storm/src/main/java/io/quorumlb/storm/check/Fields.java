package io.quorumlb.storm.check;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Reads the fields that many API messages share, by their name. */
final class Fields {
    private static final TextFormat.Printer PRINTER = TextFormat.printer().emittingSingleLine(true);
    private static final int TEXT_MAX = 160;

    private Fields() {}

    /**
     * Returns the value at a path such as {@code monitor.rise} or {@code labels.KEY}; empty if the message has no such
     * field or key. A map is returned as a sorted map.
     */
    static Optional<Object> get(Message message, String path) {
        int dot = path.indexOf('.');
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(dot < 0 ? path : path.substring(0, dot));
        if (field == null) {
            return Optional.empty();
        }
        Object value = message.getField(field);
        if (field.isMapField()) {
            Map<String, Object> map = new TreeMap<>();
            for (Object entry : (List<?>) value) {
                map.put(text((Message) entry, "key"), text((Message) entry, "value"));
            }
            return dot < 0 ? Optional.of(map) : Optional.ofNullable(map.get(path.substring(dot + 1)));
        }
        if (dot < 0) {
            return Optional.of(value);
        }
        return value instanceof Message inner ? get(inner, path.substring(dot + 1)) : Optional.empty();
    }

    static String text(Message message, String path) {
        return get(message, path).map(String::valueOf).orElse("");
    }

    static OptionalLong number(Message message, String path) {
        return get(message, path).orElse("") instanceof Number number
                ? OptionalLong.of(number.longValue())
                : OptionalLong.empty();
    }

    static boolean isTrue(Message message, String path) {
        return get(message, path).equals(Optional.of(true));
    }

    /** Returns the message without the named fields, of which it need not have all. */
    static Message without(Message message, Collection<String> names) {
        Message.Builder builder = message.toBuilder();
        for (String name : names) {
            FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
            if (field != null) {
                builder.clearField(field);
            }
        }
        return builder.build();
    }

    /** Returns the names of the fields in which two messages of one type differ. */
    static List<String> differing(Message one, Message other) {
        return one.getDescriptorForType().getFields().stream()
                .map(FieldDescriptor::getName)
                .filter(name -> !get(one, name).equals(get(other, name)))
                .toList();
    }

    /** Returns a value as one short line. */
    static String brief(Object value) {
        String text = value instanceof Message message
                ? "{" + PRINTER.printToString(message).strip() + "}"
                : value.toString();
        return text.length() > TEXT_MAX ? text.substring(0, TEXT_MAX) + "..." : text;
    }
}
