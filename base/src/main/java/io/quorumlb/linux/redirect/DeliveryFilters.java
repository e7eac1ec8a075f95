package io.quorumlb.linux.redirect;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.network.NetworkDevice;
import io.quorumlb.linux.redirect.TrafficControl.Installed;
import io.quorumlb.linux.redirect.U32Filter.Chain;
import io.quorumlb.linux.redirect.U32Filter.Hook;
import io.quorumlb.linux.redirect.U32Filter.Match;
import io.quorumlb.net.BalancedPackets;
import io.quorumlb.net.MacAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The tc filters that pass {@link BalancedPackets} to the host, ahead of those that redirect the VIPs. Delivery therefore
 * needs neither the host's switch nor its controller.
 */
final class DeliveryFilters {
    /** The chain of an address family, and the condition on its TTL. */
    private record Family(Chain chain, Match ttl) {
        U32Filter filter(int rank, MacAddress sender) {
            List<Match> keys = new ArrayList<>(List.of(ttl));
            keys.addAll(RedirectRules.sentBy(sender));
            return new U32Filter(chain, rank, keys, "", Optional.empty(), Optional.empty());
        }

        /** Returns the sender that a filter accepts; empty for any other kind of filter. */
        Optional<MacAddress> sender(U32Filter filter) {
            return Optional.of(filter.keys())
                    .filter(keys -> keys.size() == 3)
                    .map(keys ->
                            new MacAddress(Integer.toUnsignedLong(keys.get(1).value()) << Short.SIZE
                                    | keys.get(2).value() >>> Short.SIZE))
                    .filter(mac -> filter(filter.position(), mac).equals(filter));
        }
    }

    private static final Family IPV4 = new Family(
            new Chain(Hook.INGRESS, 7398, RedirectRules.ETH_P_IP),
            new Match(8, BalancedPackets.TTL << 24, 0xff00_0000));
    private static final Family IPV6 = new Family(
            new Chain(Hook.INGRESS, 7399, RedirectRules.ETH_P_IPV6), new Match(4, BalancedPackets.TTL, 0xff));

    private DeliveryFilters() {}

    /** Returns the senders that are accepted in both address families. */
    static SortedSet<MacAddress> senders(List<Installed> own) {
        SortedSet<MacAddress> senders = senders(IPV4, own);
        senders.retainAll(senders(IPV6, own));
        return senders;
    }

    private static SortedSet<MacAddress> senders(Family family, List<Installed> own) {
        SortedSet<MacAddress> senders = new TreeSet<>();
        own.forEach(found -> family.sender(found.filter()).ifPresent(senders::add));
        return senders;
    }

    /** Accepts exactly these senders. The filter of one that stays is not touched, so it loses no packet. */
    static void set(NetworkDevice device, Collection<MacAddress> senders) throws LinuxException {
        var control = new TrafficControl(device);
        TrafficControl.Filters all = control.filters();
        for (Family family : List.of(IPV4, IPV6)) {
            List<Installed> installed = all.own().stream()
                    .filter(found -> found.filter().chain().equals(family.chain()))
                    .toList();
            if (senders.isEmpty() && !installed.isEmpty() && !all.foreign().contains(family.chain())) {
                control.delete(family.chain(), 0);
            } else {
                converge(control, family, installed, new LinkedHashSet<>(senders));
            }
        }
    }

    private static void converge(
            TrafficControl control, Family family, List<Installed> installed, Set<MacAddress> missing)
            throws LinuxException {
        Set<Integer> ranks = new HashSet<>();
        for (Installed found : installed) {
            if (family.sender(found.filter()).filter(missing::remove).isPresent()) {
                ranks.add(found.filter().position());
            } else {
                control.delete(family.chain(), found.handle());
            }
        }
        int rank = 1;
        for (MacAddress sender : missing) {
            while (!ranks.add(rank)) {
                rank++;
            }
            control.add(family.filter(rank, sender));
        }
    }
}
