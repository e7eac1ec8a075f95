package io.quorumlb.consensus.wire;

import io.quorumlb.maglev.Digest;
import io.quorumlb.net.InvalidFieldException;
import java.util.function.Function;

/** Decodes single fields of wire messages. Every error names the field and its value. */
final class WireField {
    private WireField() {}

    /** Converts a field's value, and prefixes any error message with the field name. */
    static <V, T> T parse(String field, V value, Function<V, T> parser) {
        try {
            return parser.apply(value);
        } catch (IllegalArgumentException e) {
            throw new InvalidFieldException(field, "%s: %s".formatted(field, e.getMessage()), e);
        }
    }

    /** Parses a digest of 64 hexadecimal digits. */
    static Digest digest(String field, String text) {
        return parse(field, text, Digest::new);
    }

    /** Returns an unsigned field as a number 0..2147483647; the model checks narrower ranges. */
    static int number(String field, int value) {
        if (value < 0) {
            throw new InvalidFieldException(
                    field,
                    "%s %s is outside 0..%d".formatted(field, Integer.toUnsignedString(value), Integer.MAX_VALUE));
        }
        return value;
    }

    /** Returns an unsigned field as a number 0..9223372036854775807. */
    static long number(String field, long value) {
        if (value < 0) {
            throw new InvalidFieldException(
                    field, "%s %s is outside 0..%d".formatted(field, Long.toUnsignedString(value), Long.MAX_VALUE));
        }
        return value;
    }

    /** Returns the error for an enum field that is unset or has an unknown value. */
    static IllegalArgumentException unknownEnum(String field, Enum<?> value, String known) {
        return new InvalidFieldException(field, "%s is %s: %s expected".formatted(field, value, known));
    }

    /** Returns the error for an unset message field. */
    static IllegalArgumentException missing(String field) {
        return new InvalidFieldException(field, "%s is not set".formatted(field));
    }
}
