package io.quorumlb.node.core.report.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * VIPs of one address family that a node should announce and does not.
 *
 * @param family of the VIPs
 * @param vips the VIPs; empty means every VIP of the family, which keeps reports small
 * @param offered true if BIRD has the routes but exports them over no Established session; false if the controller has
 *     not given them to BIRD
 * @param reason a message that names the VIPs and the cause
 */
public record RouteGap(IpFamily family, SortedSet<IpAddress> vips, boolean offered, String reason) {
    public RouteGap {
        vips = Collections.unmodifiableSortedSet(new TreeSet<>(vips));
    }

    /** Returns true if the VIP is one of those that are not announced. */
    public boolean contains(IpAddress vip) {
        return vip.family() == family && (vips.isEmpty() || vips.contains(vip));
    }
}
