package io.quorumlb.client.manifest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorumlb.text.Suggestions;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Parses and formats scalar values in their proto3 JSON form. */
final class ScalarText {
    private static final long UINT32_MAX = 0xffff_ffffL;

    private ScalarText() {}

    /**
     * Parses the value of a field.
     *
     * @throws IllegalArgumentException with the expected syntax
     */
    static Object parse(FieldDescriptor field, String text) {
        return switch (field.getType()) {
            case STRING -> text;
            case UINT32 -> (int) parseNumber(text, UINT32_MAX);
            case UINT64 -> parseNumber(text, Long.MAX_VALUE);
            case BOOL ->
                switch (text) {
                    case "true" -> true;
                    case "false" -> false;
                    default -> throw new IllegalArgumentException("'%s' is neither true nor false".formatted(text));
                };
            case BYTES -> parseBytes(text);
            case ENUM -> parseEnum(field, text);
            default -> throw new IllegalStateException("unsupported manifest field type " + field.getType());
        };
    }

    private static long parseNumber(String text, long max) {
        if (!text.matches("[+-]?[0-9]+")) {
            throw new IllegalArgumentException("'%s' is not an integer".formatted(text));
        }
        try {
            long number = Long.parseLong(text);
            if (number >= 0 && number <= max) {
                return number;
            }
        } catch (NumberFormatException _) {
            // Reported below.
        }
        throw new IllegalArgumentException("%s is outside 0..%d".formatted(text, max));
    }

    private static ByteString parseBytes(String text) {
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'%s' is not Base64, for example cGluZw==".formatted(text), e);
        }
    }

    /** Returns the short name of an enum value: {@code tcp} for {@code PROTOCOL_TCP}. */
    static String shortName(EnumValueDescriptor value) {
        return value.getName()
                .substring(prefix(value.getType()).length())
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }

    private static String prefix(EnumDescriptor type) {
        return type.getValues().getFirst().getName().replaceFirst("UNSPECIFIED$", "");
    }

    private static EnumValueDescriptor parseEnum(FieldDescriptor field, String text) {
        EnumValueDescriptor byFullName = field.getEnumType().findValueByName(text);
        if (byFullName != null) {
            return byFullName;
        }
        EnumValueDescriptor byShortName = field.getEnumType()
                .findValueByName(prefix(field.getEnumType())
                        + text.toUpperCase(Locale.ROOT).replace('-', '_'));
        if (byShortName != null && byShortName.getNumber() != 0) {
            return byShortName;
        }
        List<String> names = field.getEnumType().getValues().stream()
                .map(EnumValueDescriptor::getName)
                .toList();
        Optional<String> near = Suggestions.closest(text, names)
                .or(() -> names.stream()
                        .filter(word -> word.endsWith("_" + text.toUpperCase(Locale.ROOT)))
                        .findFirst());
        throw new IllegalArgumentException("unknown value '%s', %s"
                .formatted(
                        text,
                        near.map("did you mean %s?"::formatted).orElse("valid values: " + String.join(", ", names))));
    }
}
