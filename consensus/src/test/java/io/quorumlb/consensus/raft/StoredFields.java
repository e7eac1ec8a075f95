package io.quorumlb.consensus.raft;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.LevelProto;
import io.quorumlb.proto.v1.LogEntry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Lists the fields and enum values of log entries and snapshots by their full names. */
final class StoredFields {
    private StoredFields() {}

    /** Returns those that a feature level introduced, without the zero values of enums, which are never stored. */
    static SortedSet<String> introducedBy(int level) {
        SortedSet<String> names = new TreeSet<>();
        SortedSet<String> seen = new TreeSet<>();
        var unread = new ArrayDeque<>(List.of(LogEntry.getDescriptor(), ClusterSnapshot.getDescriptor()));
        while (!unread.isEmpty()) {
            Descriptor message = unread.pop();
            if (!seen.add(message.getFullName())) {
                continue;
            }
            for (FieldDescriptor field : message.getFields()) {
                if (field.getOptions().getExtension(LevelProto.since) == level) {
                    names.add(field.getFullName());
                }
                if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                    unread.add(field.getMessageType());
                } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
                    field.getEnumType().getValues().stream()
                            .filter(value -> value.getNumber() != 0
                                    && value.getOptions().getExtension(LevelProto.valueSince) == level)
                            .forEach(value -> names.add(value.getFullName()));
                }
            }
        }
        return names;
    }

    /** Returns those that are set in a message, at any depth. */
    static SortedSet<String> usedBy(Message message) {
        SortedSet<String> names = new TreeSet<>();
        message.getAllFields().forEach((field, values) -> {
            names.add(field.getFullName());
            for (Object value : values instanceof List<?> list ? list : List.of(values)) {
                if (value instanceof Message nested) {
                    names.addAll(usedBy(nested));
                } else if (value instanceof EnumValueDescriptor constant) {
                    names.add(constant.getFullName());
                }
            }
        });
        return names;
    }
}
