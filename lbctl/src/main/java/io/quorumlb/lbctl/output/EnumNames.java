package io.quorumlb.lbctl.output;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.ProtocolMessageEnum;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Converts between protobuf enum values and their short names: INSTALL_STATE_NO_SWITCH is NO_SWITCH. */
public final class EnumNames {
    /** The protobuf runtime's catch-all constant, which has no number. */
    private static final String UNRECOGNIZED = "UNRECOGNIZED";

    /** By type name. A long table needs a prefix several times per row. */
    private static final Map<String, String> PREFIXES = new ConcurrentHashMap<>();

    private EnumNames() {}

    /**
     * Returns the value's name without the type prefix. Avoids the type's descriptor, which would load the descriptors
     * of the whole API and slow down start-up noticeably.
     *
     * @param number the wire number; an unknown number is returned as is
     */
    public static <E extends Enum<E> & ProtocolMessageEnum> String upper(Class<E> type, int number) {
        for (E value : type.getEnumConstants()) {
            if (!value.name().equals(UNRECOGNIZED) && value.getNumber() == number) {
                return value.name().substring(prefix(type.getSimpleName()).length());
            }
        }
        return Integer.toString(number);
    }

    /** Returns {@link #upper} in lower case. */
    public static <E extends Enum<E> & ProtocolMessageEnum> String lower(Class<E> type, int number) {
        return lower(upper(type, number));
    }

    /** Returns the lower-case short name of a value descriptor. */
    static String lower(EnumValueDescriptor value) {
        return lower(value.getName().substring(prefix(value.getType().getName()).length()));
    }

    /** Returns the text in lower case. */
    public static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    /**
     * Parses a short name.
     *
     * @param values all constants of the type, including the unspecified and unrecognized ones
     * @param text the name, in any case and with hyphens or underscores
     * @param option the option name, for the error message
     * @throws CommandFailure if no value has that name
     */
    public static <E extends Enum<E> & ProtocolMessageEnum> E parse(E[] values, String text, String option) {
        List<E> known = List.of(values).stream()
                .filter(value -> !value.name().equals(UNRECOGNIZED) && value.getNumber() != 0)
                .toList();
        for (E value : known) {
            if (nameOf(value).equals(lower(text).replace('_', '-'))) {
                return value;
            }
        }
        throw new CommandFailure(
                ExitCode.USAGE,
                "%s: '%s' is not one of %s"
                        .formatted(
                                option,
                                text,
                                known.stream().map(EnumNames::nameOf).toList()));
    }

    private static <E extends Enum<E> & ProtocolMessageEnum> String nameOf(E value) {
        return lower(value.getDeclaringClass(), value.getNumber()).replace('_', '-');
    }

    private static String prefix(String type) {
        return PREFIXES.computeIfAbsent(
                type, _ -> type.replaceAll("(?<=[a-z])(?=[A-Z])", "_").toUpperCase(Locale.ROOT) + "_");
    }
}
