package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.flow.Field;

/**
 * The positions of a field in an array of header values. The first half of the array holds the low words, the second
 * half the high words. The words of an encapsulated frame follow.
 */
final class FieldIndex {
    private static final int FIELDS = Field.values().length;

    /** The position of the first word that {@link Encapsulation} uses. */
    static final int ENCAPSULATED = 2 * FIELDS;

    /** The TCP sequence and acknowledgement numbers, which no flow can match. */
    static final int SEQUENCES = ENCAPSULATED + Encapsulation.WORDS;

    /** The source and destination MAC addresses of the frame inside a tunnel. */
    static final int INNER_MACS = SEQUENCES + 1;

    static final int WORDS = INNER_MACS + 2;

    private FieldIndex() {}

    @SuppressWarnings("EnumOrdinal") // the arrays never leave the process, and a boxed EnumMap is ten times slower
    static int of(Field field) {
        return field.ordinal();
    }

    static int high(Field field) {
        return FIELDS + of(field);
    }
}
