package io.quorumlb.simulation;

import io.quorumlb.net.Forwarding;
import java.util.List;

/**
 * The kind of network in a run, and the forwarding modes of its pool.
 *
 * @param flat true for one shared link that is both the uplink and the only segment; false for three dedicated links
 * @param ownedVip true if the VIP lies in the segment and the nodes have no BGP; only on a flat network
 * @param routedHosts true if every second host is behind the segment's router; only with source NAT and tunnels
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
    /** Dedicated links, BGP and NAT: the only plan that every feature level supports. */
    static final NetworkPlan DEDICATED_NAT = new NetworkPlan(false, false, false, List.of(Forwarding.NAT), 0);

    private static final List<List<Forwarding>> DEDICATED_MODES = List.of(
            List.of(Forwarding.NAT, Forwarding.SOURCE_NAT, Forwarding.DIRECT),
            List.of(Forwarding.SOURCE_NAT, Forwarding.DIRECT, Forwarding.NAT),
            List.of(Forwarding.DIRECT, Forwarding.NAT, Forwarding.SOURCE_NAT));

    private static final List<List<Forwarding>> FLAT_MODES = List.of(
            List.of(Forwarding.SOURCE_NAT),
            List.of(Forwarding.SOURCE_NAT, Forwarding.DIRECT),
            List.of(Forwarding.DIRECT, Forwarding.SOURCE_NAT));

    NetworkPlan {
        modes = List.copyOf(modes);
    }

    NetworkPlan(boolean flat, boolean ownedVip, boolean routedHosts, List<Forwarding> modes, int connectionRate) {
        this(flat, ownedVip, routedHosts, modes, connectionRate, false, 0);
    }

    NetworkPlan withWitness() {
        return new NetworkPlan(flat, ownedVip, routedHosts, modes, connectionRate, true, nodeHosts);
    }

    static NetworkPlan drawn(SeededRandom dice) {
        return dice.percent(45) ? DEDICATED_NAT : drawnWithModes(dice);
    }

    /** Returns any plan except {@link #DEDICATED_NAT}. */
    static NetworkPlan drawnWithModes(SeededRandom dice) {
        boolean flat = dice.percent(70);
        List<Forwarding> modes = dice.pick(flat ? FLAT_MODES : DEDICATED_MODES);
        return new NetworkPlan(flat, flat && dice.percent(80), modes.size() == 1, modes, dice.percent(30) ? 5_000 : 0);
    }

    /** Returns a plan in which the pool is or becomes a tunnel pool. */
    static NetworkPlan drawnWithTunnels(SeededRandom dice) {
        return switch (dice.below(4)) {
            case 0 -> new NetworkPlan(false, false, false, List.of(Forwarding.NAT, Forwarding.TUNNEL), 0);
            case 1 -> new NetworkPlan(false, false, false, List.of(Forwarding.TUNNEL, Forwarding.NAT), 0);
            case 2 -> new NetworkPlan(true, dice.percent(80), false, List.of(Forwarding.DIRECT, Forwarding.TUNNEL), 0);
            default ->
                new NetworkPlan(true, dice.percent(80), true, List.of(Forwarding.TUNNEL, Forwarding.SOURCE_NAT), 0);
        };
    }

    boolean startsWith(Forwarding mode) {
        return modes.getFirst() == mode;
    }

    boolean hasTunnels() {
        return modes.contains(Forwarding.TUNNEL);
    }
}
