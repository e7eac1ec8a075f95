package io.quorumlb.client.manifest;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The leading comments in the .proto files of a manifest; generated descriptors do not contain them. */
final class ProtoComments {
    private static final Pattern TYPE = Pattern.compile("(?:message|enum) (\\w+) .*");
    private static final Pattern MEMBER = Pattern.compile("\\s.*?(\\w+) = \\d+.*");

    private final Map<String, String> byName = new HashMap<>();

    ProtoComments(String... files) throws IOException {
        for (String file : files) {
            String type = "";
            var comment = new StringBuilder();
            for (String line : Files.readAllLines(Repository.path("proto", "src", "main", "proto", file))) {
                if (line.strip().startsWith("//")) {
                    comment.append(line.strip().substring(2));
                    continue;
                }
                Matcher declaration = TYPE.matcher(line);
                Matcher member = MEMBER.matcher(line);
                if (declaration.matches()) {
                    type = declaration.group(1);
                    byName.put(type, comment.toString().strip());
                } else if (member.matches()) {
                    byName.put(type + "." + member.group(1), comment.toString().strip());
                }
                comment.setLength(0);
            }
        }
    }

    /** Returns the comment of a message or an enum. */
    String of(GenericDescriptor type) {
        return byName.getOrDefault(type.getName(), "");
    }

    /** Returns the comment of a field or an enum value. */
    String of(GenericDescriptor type, GenericDescriptor member) {
        return byName.getOrDefault(type.getName() + "." + member.getName(), "");
    }

    /** Returns the comment of a field, or else that of its type. */
    String describe(FieldDescriptor field) {
        String own = of(field.getContainingType(), field);
        if (!own.isEmpty()) {
            return own;
        }
        return switch (field.getType()) {
            case MESSAGE -> of(field.getMessageType());
            case ENUM -> of(field.getEnumType());
            default -> "";
        };
    }
}
