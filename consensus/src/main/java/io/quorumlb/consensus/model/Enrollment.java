package io.quorumlb.consensus.model;

/**
 * Identifies one admission of a node: {@code node add} and {@code node replace} each commit a new one. The joining host
 * stamps it on the ID of its data directory, so the cluster can distinguish that host from any earlier one with the
 * same node ID.
 *
 * @param value 16 lower-case hex digits; empty for bootstrap nodes and for nodes that release 0.2 admitted
 */
public record Enrollment(String value) {
    /** The enrollment of bootstrap nodes and of nodes that release 0.2 admitted. */
    public static final Enrollment NONE = new Enrollment("");

    private static final int DIGITS = 16;
    private static final int HEX = 16;
    private static final char SEPARATOR = '/';

    /** Validates the format. */
    public Enrollment {
        if (!value.isEmpty() && !isWellFormed(value)) {
            throw new IllegalArgumentException(
                    "enrollment '%s': %d lower-case hex digits expected".formatted(value, DIGITS));
        }
    }

    /** Returns the enrollment with the given 64 bits, which the caller draws at random. */
    public static Enrollment of(long bits) {
        String digits = Long.toUnsignedString(bits, HEX);
        return new Enrollment("0".repeat(DIGITS - digits.length()) + digits);
    }

    /** Returns the enrollment that is stamped on a data directory ID; {@link #NONE} if there is none. */
    public static Enrollment ofDisk(String disk) {
        int separator = disk.indexOf(SEPARATOR);
        String stamp = separator < 0 ? "" : disk.substring(separator + 1);
        return isWellFormed(stamp) ? new Enrollment(stamp) : NONE;
    }

    /** Returns the data directory ID with this enrollment in place of any earlier one. */
    public String stamp(String disk) {
        int separator = disk.indexOf(SEPARATOR);
        String bare = separator < 0 ? disk : disk.substring(0, separator);
        return isNone() ? bare : bare + SEPARATOR + value;
    }

    /** Returns true for {@link #NONE}. */
    public boolean isNone() {
        return value.isEmpty();
    }

    private static boolean isWellFormed(String text) {
        return text.length() == DIGITS && text.chars().allMatch(c -> (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'));
    }

    @Override
    public String toString() {
        return value;
    }
}
