package io.quorumlb.consensus.wire;

import io.quorumlb.net.InvalidFieldException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * Maps a Java enum to a protobuf enum by name: each wire constant is the Java name with the wire type's prefix. A
 * constant without a counterpart fails on first use.
 *
 * @param <E> the Java enum
 * @param <W> the protobuf enum
 */
public final class WireEnum<E extends Enum<E>, W extends Enum<W>> {
    private static final String UNSPECIFIED = "UNSPECIFIED";
    private static final String UNRECOGNIZED = "UNRECOGNIZED";

    private final Map<E, W> wireValues;
    private final Map<W, E> values;
    private final String expected;

    private WireEnum(Class<E> type, Class<W> wire, Optional<E> unspecified, Optional<E> omitted, String expected) {
        this.wireValues = new EnumMap<>(type);
        this.values = new EnumMap<>(wire);
        this.expected = expected;
        for (W wireValue : wire.getEnumConstants()) {
            if (wireValue.name().endsWith("_" + UNSPECIFIED)) {
                unspecified.ifPresent(value -> values.put(wireValue, value));
                omitted.ifPresent(value -> wireValues.put(value, wireValue));
            } else if (!wireValue.name().equals(UNRECOGNIZED)) {
                String prefix = wire.getEnumConstants()[0].name().replace(UNSPECIFIED, "");
                E value = Enum.valueOf(type, wireValue.name().substring(prefix.length()));
                values.put(wireValue, value);
                wireValues.putIfAbsent(value, wireValue);
            }
        }
        if (wireValues.size() < type.getEnumConstants().length) {
            throw new IllegalStateException("%s lacks a value for a constant of %s".formatted(wire, type));
        }
    }

    /**
     * Returns a mapping in which the field is required.
     *
     * @param expected the valid values, for the error message
     */
    public static <E extends Enum<E>, W extends Enum<W>> WireEnum<E, W> of(
            Class<E> type, Class<W> wire, String expected) {
        return new WireEnum<>(type, wire, Optional.empty(), Optional.empty(), expected);
    }

    /**
     * Returns a mapping that always writes the value, and reads an unspecified field from an older version as the
     * default.
     */
    static <E extends Enum<E>, W extends Enum<W>> WireEnum<E, W> withDefault(
            Class<E> type, Class<W> wire, E unspecified, String expected) {
        return new WireEnum<>(type, wire, Optional.of(unspecified), Optional.empty(), expected);
    }

    /**
     * Returns a mapping that writes one value as unspecified, so that older versions can read messages with that value.
     */
    public static <E extends Enum<E>, W extends Enum<W>> WireEnum<E, W> withOmitted(
            Class<E> type, Class<W> wire, E omitted, String expected) {
        return new WireEnum<>(type, wire, Optional.of(omitted), Optional.of(omitted), expected);
    }

    /** Returns the wire constant for a value. */
    public W toWire(E value) {
        return Optional.ofNullable(wireValues.get(value)).orElseThrow();
    }

    /** Returns the value of a wire constant, or empty if it is unspecified or from a later version. */
    public Optional<E> value(W wireValue) {
        return Optional.ofNullable(values.get(wireValue));
    }

    /**
     * Returns the value of a field.
     *
     * @throws IllegalArgumentException naming the field if it is unset or unknown
     */
    public E fromWire(String field, W wireValue) {
        return value(wireValue)
                .orElseThrow(() -> new InvalidFieldException(
                        field, "%s is %s: %s expected".formatted(field, wireValue, expected)));
    }
}
