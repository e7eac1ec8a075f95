package io.quorumlb.consensus.pool;

/**
 * The committed state of the replicated connection table.
 *
 * @param tag the cluster's random tag; 0 while the cluster uses the released flows
 */
public record Handovers(long tag) {
    /** The state of a cluster that uses the released flows. */
    public static final Handovers NONE = new Handovers(0);

    /** Omits the tag, which must not reach a log. */
    @Override
    public String toString() {
        return "Handovers[]";
    }
}
