package io.quorumlb.node.core.health.state;

import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import java.time.Duration;

/**
 * One probe to send.
 *
 * @param memberId the member
 * @param number the probe's sequence number for this member; results count in this order
 * @param key the member's address and service port
 * @param monitor the check to run and its timeout
 * @param source the node's local address in the member's segment
 */
public record ProbeTarget(int memberId, long number, MemberKey key, HealthMonitor monitor, IpAddress source) {
    /** Returns the probe's timeout. */
    public Duration timeout() {
        return monitor.timeout();
    }

    /** Returns the member's address with the monitor's port, or with the service port if the monitor has none. */
    public MemberKey destination() {
        return monitor.probeTarget(key);
    }
}
