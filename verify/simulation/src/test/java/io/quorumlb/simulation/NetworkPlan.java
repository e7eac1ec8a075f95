package io.quorumlb.simulation;

import io.quorumlb.net.Forwarding;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The kind of network in a run, and the forwarding modes of its pool.
 *
 * @param flat true for one shared link that is both the uplink and the only segment; false for three dedicated links
 * @param ownedVip true if the VIP lies in the segment and the nodes have no BGP; only on a flat network
 * @param routedHosts true if hosts are behind a router, in a routed segment all and otherwise every second; only with source NAT and tunnels
 * @param modes the modes that operators give the pool; it starts with the first
 * @param connectionRate the listener's initial limit on new connections per second; 0 for none
 * @param witness true if the last node is a witness
 * @param nodeHosts the number of hosts, from the first on, that are a second address of the node with the same number
 */
record NetworkPlan(
        boolean flat,
        boolean ownedVip,
        boolean routedHosts,
        List<Forwarding> modes,
        int connectionRate,
        boolean witness,
        int nodeHosts) {

    NetworkPlan {
        modes = List.copyOf(modes);
    }

    NetworkPlan(boolean flat, boolean ownedVip, boolean routedHosts, List<Forwarding> modes, int connectionRate) {
        this(flat, ownedVip, routedHosts, modes, connectionRate, false, 0);
    }

    NetworkPlan withWitness() {
        return new NetworkPlan(flat, ownedVip, routedHosts, modes, connectionRate, true, nodeHosts);
    }

    boolean hasTunnels() {
        return modes.contains(Forwarding.TUNNEL);
    }

    static NetworkPlan of(Set<Trait> traits) {
        boolean flat = !traits.contains(Trait.DEDICATED);
        boolean routed = traits.contains(Trait.ROUTED_MEMBERS) || traits.contains(Trait.ROUTED);
        Forwarding first = Stream.of(Trait.NAT, Trait.DIRECT, Trait.TUNNEL)
                .filter(traits::contains)
                .map(mode -> Forwarding.valueOf(mode.name()))
                .findFirst()
                .orElse(Forwarding.SOURCE_NAT);
        Stream<Forwarding> others = Stream.of(Forwarding.values())
                .filter(mode -> traits.contains(Trait.MODE_CHANGES)
                        || (mode == Forwarding.TUNNEL && traits.contains(Trait.OVERFLOW)))
                .filter(mode ->
                        mode != first && !(flat && mode == Forwarding.NAT) && !(routed && mode == Forwarding.DIRECT));
        return new NetworkPlan(
                flat,
                flat && !traits.contains(Trait.BGP) && !traits.contains(Trait.ROUTED),
                routed,
                Stream.concat(Stream.of(first), others).toList(),
                traits.contains(Trait.RATE_LIMITS) ? 5_000 : 0,
                traits.contains(Trait.WITNESS),
                traits.contains(Trait.NODE_MEMBERS) ? 2 : 0);
    }
}
