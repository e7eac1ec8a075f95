package io.quorumlb.node.core.gateway.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * The position in the cycle that repeats a node's advertisements.
 *
 * @param lastDue the time at which the last repeat was due
 * @param last its address; empty before the first repeat
 * @param cycles the number of completed cycles, which selects the form of the advertisements
 */
public record ArpRefreshState(MonotonicTime lastDue, Optional<IpAddress> last, long cycles) {}
