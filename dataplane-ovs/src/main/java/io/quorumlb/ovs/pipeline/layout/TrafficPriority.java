package io.quorumlb.ovs.pipeline.layout;

/** Flow priorities for listener traffic. The more specific match has the higher priority. */
public final class TrafficPriority {
    /** Packets that lack their protocol's ports. */
    public static final int MALFORMED = 9000;

    /** ICMP errors, which no listener receives. */
    public static final int ERROR = 8500;

    /** One port. */
    public static final int SINGLE = 8000;

    /** An outermost port range. Each level of nesting adds one. */
    public static final int RANGE = 1000;

    /** All ports of a protocol. */
    public static final int ALL_PORTS = 200;

    /** All protocols. */
    public static final int EVERYTHING = 100;

    private TrafficPriority() {}

    /**
     * Returns the priority of a range.
     *
     * @param depth number of enclosing ranges, 0..6999
     * @throws IllegalArgumentException if the nesting is deeper
     */
    public static int range(int depth) {
        if (depth < 0 || depth >= SINGLE - RANGE) {
            throw new IllegalArgumentException(
                    "a port range is nested in %d others, the limit is %d".formatted(depth, SINGLE - RANGE - 1));
        }
        return RANGE + depth;
    }
}
