package io.quorumlb.consensus.model;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.TunnelType;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The other clusters that may send traffic for a load balancer's VIPs through a tunnel.
 *
 * @param senders the IPv4 networks from which the tunnel is accepted, at most {@value #SENDERS_MAX}
 * @param type the encapsulation that they use
 * @param only true if the VIPs belong to another cluster, so that this one does not announce them
 */
public record Overflow(SortedSet<InterfacePrefix> senders, TunnelType type, boolean only) {
    public static final int SENDERS_MAX = 64;
    private static final int LENGTH_MIN = 8;

    public static final Overflow NONE = new Overflow(new TreeSet<>(), TunnelType.VXLAN, false);

    /** Validates the senders. */
    public Overflow {
        senders = Collections.unmodifiableSortedSet(new TreeSet<>(senders));
        if (senders.size() > SENDERS_MAX) {
            throw new InvalidFieldException(
                    "load_balancer.overflow.senders",
                    "load_balancer.overflow.senders has %d entries, at most %d are allowed: give networks instead of addresses"
                            .formatted(senders.size(), SENDERS_MAX));
        }
        for (InterfacePrefix sender : senders) {
            if (!(sender.address() instanceof Ipv4Address(int bits)) || sender.length() < LENGTH_MIN) {
                throw new InvalidFieldException(
                        "load_balancer.overflow.senders",
                        "load_balancer.overflow.senders: %s is not an IPv4 network of /%d or smaller: give the other cluster's IPv4 gateway addresses"
                                .formatted(sender, LENGTH_MIN));
            }
            var network = new Ipv4Address(bits & -1 << (Integer.SIZE - sender.length()));
            if (!network.equals(sender.address())) {
                throw new InvalidFieldException(
                        "load_balancer.overflow.senders",
                        "load_balancer.overflow.senders: %s has host bits set: use %s/%d"
                                .formatted(sender, network, sender.length()));
            }
        }
    }
}
