package io.quorumlb.net;

/**
 * A range of consecutive ports.
 *
 * @param first lowest, 0..65535
 * @param last highest, {@code first}..65535
 */
public record PortRange(int first, int last) {
    /** Highest port. */
    public static final int PORT_MAX = 65_535;

    /** Every port, including the reserved port 0. */
    static final PortRange ALL = new PortRange(0, PORT_MAX);

    /** Checks order and limits. */
    public PortRange {
        if (first < 0 || last > PORT_MAX || first > last) {
            throw new IllegalArgumentException("ports %d-%d: expected FIRST-LAST in ascending order within 0..%d"
                    .formatted(first, last, PORT_MAX));
        }
    }

    /** Returns the range of one port. */
    static PortRange of(int port) {
        return new PortRange(port, port);
    }

    /** Returns true if this range contains every port of the other. */
    public boolean contains(PortRange other) {
        return first <= other.first && other.last <= last;
    }

    /** Returns true if the ranges have a port in common. */
    public boolean overlaps(PortRange other) {
        return first <= other.last && other.first <= last;
    }

    /** Returns {@code 80}, or {@code 8000-8100}. */
    @Override
    public String toString() {
        return first == last ? Integer.toString(first) : first + "-" + last;
    }
}
