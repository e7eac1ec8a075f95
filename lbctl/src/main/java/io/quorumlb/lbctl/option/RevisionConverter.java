package io.quorumlb.lbctl.option;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a revision or generation number, an integer of at least 1. */
public final class RevisionConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
        try {
            long number = Long.parseLong(text);
            if (number > 0) {
                return number;
            }
        } catch (NumberFormatException _) {
            // Reported below, like an out-of-range value.
        }
        throw new TypeConversionException("'%s' is not an integer of at least 1".formatted(text));
    }
}
