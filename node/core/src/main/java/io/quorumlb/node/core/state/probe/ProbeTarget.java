package io.quorumlb.node.core.state.probe;

import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import java.time.Duration;

/**
 * One probe to make.
 *
 * @param memberId member
 * @param number of the probe, counted per member: results count in the order of these
 * @param key where it serves
 * @param monitor what to ask and how long to wait
 * @param source the node's own address in the member's segment, to send from
 */
public record ProbeTarget(int memberId, long number, MemberKey key, HealthMonitor monitor, IpAddress source) {
    /** Returns how long the probe may take. */
    public Duration timeout() {
        return monitor.timeout();
    }

    /** Returns where the probe goes: the member's address and the monitor's port, if it has one of its own. */
    public MemberKey asked() {
        return monitor.asked(key);
    }
}
