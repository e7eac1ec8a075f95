package io.quorumlb.client.manifest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorumlb.proto.v1.BalanceMethod;
import io.quorumlb.service.BalanceNames;
import io.quorumlb.text.BooleanText;
import io.quorumlb.text.Suggestions;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Parses and formats scalar values in their proto3 JSON form. */
final class ScalarText {
    /** A spreadsheet or a template may add ".0". In "1.000" the dot could separate thousands, so that is an error. */
    static final String WHOLE_NUMBER = "[+]?[0-9][0-9_]*(?:\\.0)?";

    private static final Pattern LETTER = Pattern.compile("[a-z]");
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
                BooleanText.parse(text)
                        .orElseThrow(
                                () -> new IllegalArgumentException("'%s' is neither true nor false".formatted(text)));
            case BYTES -> parseBytes(text);
            case ENUM -> parseEnum(field, text);
            default -> throw new IllegalStateException("unsupported manifest field type " + field.getType());
        };
    }

    private static long parseNumber(String text, long max) {
        if (!text.matches("-?" + WHOLE_NUMBER)) {
            throw new IllegalArgumentException("'%s' is not an integer".formatted(text));
        }
        try {
            long number = Long.parseLong(text.replace("_", "").replace(".0", ""));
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
        EnumDescriptor type = field.getEnumType();
        String name = type.equals(BalanceMethod.getDescriptor()) ? BalanceNames.translate(text) : text;
        String constant = name.toUpperCase(Locale.ROOT).replace('-', '_');
        EnumValueDescriptor byFullName = type.findValueByName(text);
        if (byFullName != null) {
            return byFullName;
        }
        EnumValueDescriptor byShortName = type.findValueByName(prefix(type) + constant);
        if (byShortName != null && byShortName.getNumber() != 0) {
            return byShortName;
        }
        List<String> names = shortNames(type);
        String word = text.replaceFirst("(?i)^" + prefix(type), "");
        throw new IllegalArgumentException("unknown value '%s'; valid values: %s%s"
                .formatted(
                        text,
                        String.join(", ", names),
                        Suggestions.closest(word, names)
                                .map("; did you mean '%s'?"::formatted)
                                .orElse("")));
    }

    /** Returns the short names of the values that a user can choose. */
    static List<String> shortNames(EnumDescriptor type) {
        return type.getValues().stream()
                .filter(value -> value.getNumber() != 0)
                .map(ScalarText::shortName)
                .toList();
    }

    /** Returns a regular expression for the words in any case, without flags, which JSON Schema lacks. */
    static String anyCase(List<String> words) {
        return LETTER.matcher(String.join("|", words).replace("-", "[-_]"))
                .replaceAll(letter -> "[" + letter.group() + letter.group().toUpperCase(Locale.ROOT) + "]");
    }
}
