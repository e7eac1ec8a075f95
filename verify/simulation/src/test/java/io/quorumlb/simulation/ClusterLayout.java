package io.quorumlb.simulation;

import static io.quorumlb.simulation.NodeRole.FOLLOWER;
import static io.quorumlb.simulation.NodeRole.LEADER;
import static io.quorumlb.simulation.NodeRole.OTHER;
import static io.quorumlb.simulation.NodeRole.OWNER;
import static io.quorumlb.simulation.NodeRole.WITNESS;

import io.quorumlb.net.Forwarding;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The network, the pool and the roles of three voters. The VIP's owner leads, unless the two are apart. */
enum ClusterLayout {
    /** The default installation: one shared link, an owned VIP and source NAT. */
    FLAT(Forwarding.SOURCE_NAT, OWNER, FOLLOWER, OTHER),
    FLAT_APART(Forwarding.SOURCE_NAT, LEADER, OWNER, FOLLOWER),
    TWO_HOSTS(Forwarding.SOURCE_NAT, OWNER, FOLLOWER, WITNESS),
    TWO_HOSTS_APART(Forwarding.SOURCE_NAT, LEADER, OWNER, WITNESS),

    BGP(Forwarding.NAT, LEADER, FOLLOWER, OTHER),
    DIRECT(Forwarding.DIRECT, OWNER, FOLLOWER, OTHER),
    TWO_HOSTS_DIRECT(Forwarding.DIRECT, OWNER, FOLLOWER, WITNESS),
    PRIMARY(Forwarding.SOURCE_NAT, OWNER, FOLLOWER, OTHER),
    PRIMARY_APART(Forwarding.SOURCE_NAT, LEADER, OWNER, FOLLOWER);

    final Forwarding mode;
    final NodeRole leader;
    private final NodeRole second;
    private final NodeRole third;

    ClusterLayout(Forwarding mode, NodeRole leader, NodeRole second, NodeRole third) {
        this.mode = mode;
        this.leader = leader;
        this.second = second;
        this.third = third;
    }

    List<NodeRole> roles() {
        return Stream.of(leader, second, third).sorted().toList();
    }

    boolean hasOwner() {
        return roles().contains(OWNER);
    }

    boolean isSinglePrimary() {
        return this == PRIMARY || this == PRIMARY_APART;
    }

    WorldSettings settings(long seed) {
        List<Trait> traits = new ArrayList<>(List.of(Trait.DEFAULT_GUARDS));
        if (!hasOwner()) {
            traits.addAll(List.of(Trait.DEDICATED, Trait.NAT));
        }
        if (mode == Forwarding.DIRECT) {
            traits.add(Trait.DIRECT);
        }
        if (roles().contains(WITNESS)) {
            traits.add(Trait.WITNESS);
        }
        if (new SeededRandom(seed).fork("on failure").percent(60)) {
            traits.add(Trait.DRAIN_ON_FAILURE);
        }
        return WorldSettings.of(seed, 3, traits);
    }

    @Override
    public String toString() {
        return Names.of(this);
    }
}
