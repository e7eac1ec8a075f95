package io.quorumlb.storm.run.plan;

import io.quorumlb.proto.v1.BalanceMethod;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Pool;
import java.util.Locale;

/** A kind of pool that a storm can send traffic to: a forwarding mode, or a feature of one. */
public enum Mode {
    NAT(Forwarding.FORWARDING_NAT, 0, 8090),
    SOURCE_NAT(Forwarding.FORWARDING_SOURCE_NAT, 1, 8091),
    DIRECT(Forwarding.FORWARDING_DIRECT, 2, 8092),
    TUNNEL(Forwarding.FORWARDING_TUNNEL, 3, 8093),
    SINGLE_PRIMARY(Forwarding.FORWARDING_SOURCE_NAT, 7, 8094),
    AFFINITY(Forwarding.FORWARDING_SOURCE_NAT, 8, 8095),
    LEAST_CONNECTIONS(Forwarding.FORWARDING_SOURCE_NAT, 9, 8096),
    /** Two of its members are nodes. No layout has both this and {@link #NAT}, so they share a VIP and a port. */
    NODE_SERVERS(Forwarding.FORWARDING_DIRECT, 0, 8090);

    /** The client is never silent for this long. */
    private static final int AFFINITY_TIMEOUT_MILLIS = 300_000;

    private final Forwarding forwarding;
    /** See {@link Layout#vip}; the writers use the indexes in between. */
    final int vipIndex;
    /** One of the TCP ports that {@code cluster-compose/peer/member.py} serves. */
    final int memberPort;

    Mode(Forwarding forwarding, int vipIndex, int memberPort) {
        this.forwarding = forwarding;
        this.vipIndex = vipIndex;
        this.memberPort = memberPort;
    }

    public Forwarding forwarding() {
        return forwarding;
    }

    /** Returns the name in commands and pool names, such as {@code source_nat}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Gives a pool the mode's settings. */
    Pool.Builder configure(Pool.Builder pool) {
        pool.setForwarding(forwarding);
        return switch (this) {
            case NAT, SOURCE_NAT, DIRECT, TUNNEL, NODE_SERVERS -> pool;
            case SINGLE_PRIMARY -> pool.setSinglePrimary(true).setHealthyStandbys(true);
            case AFFINITY -> pool.setAffinityTimeoutMillis(AFFINITY_TIMEOUT_MILLIS);
            case LEAST_CONNECTIONS -> pool.setBalance(BalanceMethod.BALANCE_METHOD_LEAST_CONNECTIONS);
        };
    }
}
