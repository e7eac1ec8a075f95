package io.quorumlb.ovs.flow;

import java.util.Optional;

/**
 * A meter in the switch, with its counters. Writing a meter resets them.
 *
 * @param meter the meter; empty if it has a form that this program never writes
 * @param droppedPackets the packets that exceeded the rate
 * @param droppedBytes their bytes
 */
public record InstalledMeter(Optional<Meter> meter, long droppedPackets, long droppedBytes) {}
