package io.quorumlb.node.core.report.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import java.util.Comparator;

/**
 * A host outside the cluster that answers ARP/ND for a VIP, gateway address or source address.
 *
 * @param vip the address
 * @param mac the host's MAC address
 * @param member the member with that MAC address, as {@code pool/member}; empty if there is none
 */
public record VipConflict(IpAddress vip, MacAddress mac, String member) implements Comparable<VipConflict> {
    private static final Comparator<VipConflict> ORDER = Comparator.comparing(VipConflict::vip)
            .thenComparingLong(conflict -> conflict.mac.value())
            .thenComparing(VipConflict::member);

    @Override
    public int compareTo(VipConflict other) {
        return ORDER.compare(this, other);
    }

    /** Returns the message for a conflict on a gateway or source address. */
    public String describeForSource() {
        return "%s also answers for gateway or source address %s"
                .formatted(member.isEmpty() ? "host " + mac : "member %s (%s)".formatted(member, mac), vip);
    }

    /** Returns the message for a conflict on a VIP. */
    public String describe() {
        if (member.isEmpty()) {
            return "host %s also answers for VIP %s".formatted(mac, vip);
        }
        return "member %s (%s) also answers for VIP %s: %s"
                .formatted(
                        member,
                        mac,
                        vip,
                        vip.family() == IpFamily.IPV4
                                ? "keep the VIP on its loopback interface only, and set net.ipv4.conf.all.arp_ignore=1"
                                        + " and net.ipv4.conf.all.arp_announce=2"
                                : "keep the VIP on its loopback interface only");
    }
}
