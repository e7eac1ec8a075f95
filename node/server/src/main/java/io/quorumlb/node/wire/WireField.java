package io.quorumlb.node.wire;

import io.quorumlb.maglev.Digest;
import io.quorumlb.net.InvalidFieldException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/** Encodes and decodes single fields of wire messages. Every error names the field and its value. */
final class WireField {
    private static final long MILLIS_MAX = 0xffff_ffffL;

    private WireField() {}

    /** Parses the text, prefixing any error message with the field name. */
    static <T> T parse(String field, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new InvalidFieldException(field, "%s: %s".formatted(field, e.getMessage()), e);
        }
    }

    /** Returns an unsigned field, checking that it is in min..max. */
    static int number(String field, int value, int min, int max) {
        long unsigned = Integer.toUnsignedLong(value);
        if (unsigned < min || unsigned > max) {
            throw new InvalidFieldException(field, "%s %d is outside %d..%d".formatted(field, unsigned, min, max));
        }
        return value;
    }

    /** Returns an unsigned field, checking that it is in 0..9223372036854775807. */
    static long number(String field, long value) {
        if (value < 0) {
            throw new InvalidFieldException(
                    field, "%s %s is outside 0..%d".formatted(field, Long.toUnsignedString(value), Long.MAX_VALUE));
        }
        return value;
    }

    /** Parses a digest of 64 hexadecimal digits; empty for the empty string. */
    static Optional<Digest> digest(String field, String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(parse(field, text, Digest::new));
    }

    /** Converts unsigned milliseconds to a duration. */
    static Duration duration(int millis) {
        return Duration.ofMillis(Integer.toUnsignedLong(millis));
    }

    /**
     * Returns the duration in milliseconds, rounded up so that a hop can make a record look older but never fresher.
     * The result is clamped to an unsigned 32-bit value (49 days).
     */
    static int millis(Duration duration) {
        long millis = duration.toMillis();
        long up = duration.compareTo(Duration.ofMillis(millis)) > 0 ? millis + 1 : millis;
        return (int) Math.clamp(up, 0L, MILLIS_MAX);
    }

    /** Returns the items, checking that their keys are distinct. */
    static <T, K extends Comparable<K>> List<T> distinct(String field, Collection<T> items, Function<T, K> key) {
        TreeSet<K> seen = new TreeSet<>();
        for (T item : items) {
            if (!seen.add(key.apply(item))) {
                throw new InvalidFieldException(field, "%s %s is given twice".formatted(field, key.apply(item)));
            }
        }
        return List.copyOf(items);
    }

    /** Returns the error for an enum field that is unset or has a value unknown to this version. */
    static IllegalArgumentException unknownEnum(String field, Enum<?> value) {
        String message = "%s is %s: expected a value that this version knows".formatted(field, value);
        return value.name().equals("UNRECOGNIZED")
                ? new UnknownValueException(message)
                : new IllegalArgumentException(message);
    }

    /** Checks that a message field is set. */
    static void require(String field, boolean present) {
        if (!present) {
            throw new InvalidFieldException(field, "%s is not set".formatted(field));
        }
    }
}
