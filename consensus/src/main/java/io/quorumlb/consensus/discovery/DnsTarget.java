package io.quorumlb.consensus.discovery;

/**
 * The SRV values of one address and port. Address records have {@link #PLAIN}.
 *
 * @param priority 0..65535; the lowest value is preferred
 * @param weight 0..65535, relative to the other targets with the same priority
 */
public record DnsTarget(int priority, int weight) {
    public static final DnsTarget PLAIN = new DnsTarget(0, 0);

    /** Combines two records for the same address and port, whatever their order. */
    public DnsTarget merge(DnsTarget other) {
        if (priority != other.priority) {
            return priority < other.priority ? this : other;
        }
        return weight >= other.weight ? this : other;
    }
}
