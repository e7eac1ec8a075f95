package io.quorumlb.node.core.gateway.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * The position in the cycle that repeats a node's advertisements.
 *
 * @param lastDue the time at which the last repeat was due
 * @param last its address; empty before the first repeat
 */
public record ArpRefreshState(MonotonicTime lastDue, Optional<IpAddress> last) {}
