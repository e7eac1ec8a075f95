package io.quorumlb.consensus.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.LevelProto;
import io.quorumlb.proto.v1.LogEntry;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Checks log entries and snapshots against the schemas of released versions. {@code proto/released/format-1.binpb} is
 * proto/api.binpb of the last release at feature level 0, {@code format-2.binpb} that of level 1, and so on.
 */
class ReleasedLogTest {
    private static final List<Descriptor> ROOTS = List.of(LogEntry.getDescriptor(), ClusterSnapshot.getDescriptor());

    private static FileDescriptorSet released(int level) throws IOException {
        Path file = Repository.path("proto", "released", "format-%d.binpb".formatted(level + 1));
        return Files.exists(file)
                ? FileDescriptorSet.parseFrom(Files.readAllBytes(file))
                : FileDescriptorSet.getDefaultInstance();
    }

    @Test
    void fieldNewerThanAReleaseDeclaresItsLevel() throws IOException {
        int releases = 0;
        for (FileDescriptorSet api = released(0); api.getFileCount() > 0; api = released(releases)) {
            assertEquals(List.of(), wrong(api, releases));
            releases++;
        }
        assertTrue(releases > 0, "no released version to compare with");
    }

    @Test
    void fieldWithoutALevelIsReportedWithTheRemedy() throws IOException {
        FileDescriptorSet.Builder before = released(0).toBuilder();
        before.getFileBuilderList()
                .forEach(file -> file.getMessageTypeBuilderList().stream()
                        .filter(message -> message.getName().equals("SetMemberWeight"))
                        .forEach(message -> message.removeField(1)));
        before.getFileBuilderList()
                .forEach(file -> file.getEnumTypeBuilderList().stream()
                        .filter(type -> type.getName().equals("Service"))
                        .forEach(type -> type.removeValue(2)));
        assertEquals(
                List.of(
                        "quorumlb.v1.Service.SERVICE_OUT is newer than feature level 0: write [(value_since) = N] behind it in"
                                + " quorumlb/v1/log.proto, N above 0, and give Feature a constant of level N",
                        "quorumlb.v1.SetMemberWeight.weight is newer than feature level 0: write [(since) = N] behind it in"
                                + " quorumlb/v1/log.proto, N above 0, and give Feature a constant of level N"),
                wrong(before.build(), 0));
    }

    /** Returns what a version of that level does not know and is not marked so, one sentence each. */
    private static List<String> wrong(FileDescriptorSet api, int level) {
        SortedSet<String> known = names(api);
        SortedSet<String> wrong = new TreeSet<>();
        SortedSet<String> seen = new TreeSet<>();
        List<Descriptor> messages = new ArrayList<>(ROOTS);
        while (!messages.isEmpty()) {
            Descriptor message = messages.removeLast();
            // A well-known type such as FieldMask comes with the field that uses it.
            if (message.getFullName().startsWith("google.") || !seen.add(message.getFullName())) {
                continue;
            }
            for (FieldDescriptor field : message.getFields()) {
                int since = field.getOptions().getExtension(LevelProto.since);
                String file = field.getFile().getName();
                // Key and value of a map come with its field.
                if (!message.getOptions().getMapEntry()) {
                    text(known, field.getFullName(), since, level, "since", file)
                            .ifPresent(wrong::add);
                }
                switch (field.getJavaType()) {
                    case MESSAGE -> messages.add(field.getMessageType());
                    case ENUM -> wrong.addAll(wrong(known, field.getEnumType(), level));
                    default -> {
                        // Has nothing in it.
                    }
                }
            }
        }
        return List.copyOf(wrong);
    }

    private static List<String> wrong(SortedSet<String> known, EnumDescriptor type, int level) {
        return type.getValues().stream()
                .flatMap(value -> text(
                        known,
                        value.getFullName(),
                        value.getOptions().getExtension(LevelProto.valueSince),
                        level,
                        "value_since",
                        type.getFile().getName())
                        .stream())
                .toList();
    }

    private static Optional<String> text(
            SortedSet<String> known, String name, int since, int level, String option, String file) {
        if (since > FeatureLevel.known()) {
            return Optional.of(
                    "%s needs feature level %d: give Feature a constant of that level".formatted(name, since));
        }
        if (known.contains(name)) {
            return since <= level
                    ? Optional.empty()
                    : Optional.of(
                            "%s was released with feature level %d: it does not need %d".formatted(name, level, since));
        }
        return since > level
                ? Optional.empty()
                : Optional.of(
                        "%s is newer than feature level %d: write [(%s) = N] behind it in %s, N above %d, and give Feature a constant of level N"
                                .formatted(name, level, option, file, level));
    }

    private static SortedSet<String> names(FileDescriptorSet api) {
        SortedSet<String> names = new TreeSet<>();
        api.getFileList().forEach(file -> {
            file.getMessageTypeList().forEach(message -> add(names, file.getPackage(), message));
            file.getEnumTypeList().forEach(type -> add(names, file.getPackage(), type));
        });
        return names;
    }

    private static void add(SortedSet<String> names, String scope, DescriptorProto message) {
        String name = scope + "." + message.getName();
        message.getFieldList().forEach(field -> names.add(name + "." + field.getName()));
        message.getNestedTypeList().forEach(nested -> add(names, name, nested));
        message.getEnumTypeList().forEach(type -> add(names, name, type));
    }

    private static void add(SortedSet<String> names, String scope, EnumDescriptorProto type) {
        type.getValueList().forEach(value -> names.add(scope + "." + type.getName() + "." + value.getName()));
    }
}
