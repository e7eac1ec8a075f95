package io.quorumlb.ovs.flow;

/**
 * A flow in the switch, with its counters.
 *
 * @param flow the flow
 * @param packets packet count, unsigned; the switch updates it when it revalidates, within 0.6 s
 * @param bytes byte count, unsigned
 */
public record InstalledFlow(Flow flow, long packets, long bytes) {}
