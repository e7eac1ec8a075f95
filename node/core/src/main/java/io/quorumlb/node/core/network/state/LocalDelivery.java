package io.quorumlb.node.core.network.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.VipRouting;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The state that makes a node's host a member of direct pools.
 *
 * @param vips the VIPs on the host's loopback interface; the same for all links
 * @param senders the MAC addresses of the nodes, this one included, whose balanced packets the link passes to the host
 * @param routing the rules and routes for the VIPs; the same for all links
 */
public record LocalDelivery(SortedSet<IpAddress> vips, SortedSet<MacAddress> senders, VipRouting routing) {
    /** The state of a host that is no member. */
    public static final LocalDelivery NONE = new LocalDelivery(new TreeSet<>(), new TreeSet<>(), VipRouting.NONE);

    public LocalDelivery {
        vips = Collections.unmodifiableSortedSet(new TreeSet<>(vips));
        senders = Collections.unmodifiableSortedSet(new TreeSet<>(senders));
    }
}
