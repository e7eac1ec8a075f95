package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.flow.Field;

/**
 * The positions of a field in an array of header values. The first half of the array holds the low words, the second
 * half the high words.
 */
final class FieldIndex {
    static final int WORDS = 2 * Field.values().length;

    private FieldIndex() {}

    @SuppressWarnings("EnumOrdinal") // the arrays never leave the process, and a boxed EnumMap is ten times slower
    static int of(Field field) {
        return field.ordinal();
    }

    static int high(Field field) {
        return WORDS / 2 + of(field);
    }
}
