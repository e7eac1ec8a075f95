package io.quorumlb.simulation;

import java.util.Collections;
import java.util.List;
import java.util.Set;

/** A difference between a world and the default installation, which has one shared link, an owned VIP and a source NAT pool. */
enum Trait {
    /** Three dedicated links, and BGP. */
    DEDICATED(25),
    /** BGP on the shared link. */
    BGP(15),
    /** A routed segment: one rack per node, with its own router and some of the members. */
    ROUTED(15),
    /** The last node is a witness. */
    WITNESS(40),
    /** At the start n2 leads. Otherwise n1 does, which also owns the VIP. */
    APART(40),
    /** A sync takes up to 40 ms, and a crash loses the unsynced writes. */
    SLOW_DISKS(20),
    /** The transfer of a connection table takes about 2 s, as that of a large one does. */
    SLOW_TRANSFERS(80),
    /** The nodes start at the previous feature level. */
    OLD_NODES(10),
    /** Active nodes take a step every 20 to 60 ms instead of every 90 ms. */
    FAST_STEPS(15),
    /** Copies of the nodes get other addresses, ports and routes. */
    LOCAL_INPUTS(10),

    NAT(65),
    DIRECT(35),
    TUNNEL(15),
    /** The pool may change to every mode that the network allows. */
    MODE_CHANGES(15),
    /** Every second member is behind the router. */
    ROUTED_MEMBERS(20),
    /** be1 and be2 run on n1 and n2. */
    NODE_MEMBERS(25),
    /** Eight members instead of three. */
    MANY_MEMBERS(10),
    SINGLE_PRIMARY(18),
    DNS_MEMBERS(5),
    LEAST_CONNECTIONS(15),
    AFFINITY(12),
    DRAIN_ON_FAILURE(40),
    /** The product's host timeout, which outlasts most drawn faults. */
    LONG_HOST_TIMEOUT(0),
    /** The controllers retry no handshake, at any feature level. Retries hide some races. */
    NO_RETRIES(0),
    TABLE_V1(15),
    PACKET_MARK(30),

    /** A UDP listener beside the TCP listener. */
    UDP(55),
    SECOND_VIP(20),
    /** A second pool, with be7 and be8. */
    SPARE_POOL(25),
    /** That pool has tunnels, and another cluster may send traffic. */
    OVERFLOW(25),
    RATE_LIMITS(15),
    FAIL_OPEN(20),
    WITHDRAW(15),
    REJECT(25),
    /** An empty pool needs two members to serve again. */
    MIN_ELIGIBLE(15),

    /** The seed selects the interval, the timeout, rise and fall. */
    CHECK_TIMING(25),
    /** The check's interval is 10 s. */
    RARE_CHECKS(0),
    REPORTED_WEIGHTS(8),
    NO_PROBES(4),
    /** An ICMP, DNS or TLS check. */
    OTHER_CHECK(8),
    /** The seed selects the limits of the flapping, disruption and mass failure guards. */
    GUARDS(30),
    PANIC(5),
    /** The product's guards, whose holds outlast a drawn run. */
    DEFAULT_GUARDS(0),

    WEBHOOKS(10),
    /** A client lists the pools at every node. */
    API_READS(40),
    /** Idle timeouts of 10 s, so that handovers end during the run. */
    SHORT_TIMEOUTS(15),
    /** Half of the clients and members have round trips of 0.3 to 2 s with jitter, and one frame in ten is repeated. */
    DISTANT(0),

    // Checks that need a healed cluster.
    THEN_IDLE(3),
    THEN_PARTITION(2),
    THEN_ADDRESS_CONFLICT(2),
    THEN_VIP_MIGRATION(5);

    /** The share of the drawn worlds that get it, among those that it fits. */
    final int percent;

    Trait(int percent) {
        this.percent = percent;
    }

    /** Returns true if a world can have all these traits at once. */
    static boolean areCompatible(Set<Trait> traits) {
        return traits.stream()
                .allMatch(trait -> traits.containsAll(trait.needs()) && Collections.disjoint(traits, trait.excludes()));
    }

    List<Trait> needs() {
        return switch (this) {
            case NAT -> List.of(DEDICATED);
            case NODE_MEMBERS -> List.of(DIRECT);
            case OVERFLOW -> List.of(SPARE_POOL);
            default -> List.of();
        };
    }

    List<Trait> excludes() {
        return switch (this) {
            case BGP -> List.of(DEDICATED);
            case ROUTED ->
                List.of(DEDICATED, BGP, OLD_NODES, DIRECT, ROUTED_MEMBERS, THEN_PARTITION, THEN_ADDRESS_CONFLICT);
            case DIRECT -> List.of(NAT);
            case TUNNEL -> List.of(NAT, DIRECT);
            case ROUTED_MEMBERS -> List.of(DEDICATED, DIRECT);
            case NODE_MEMBERS -> List.of(DEDICATED, MODE_CHANGES, OVERFLOW, DNS_MEMBERS);
            case SINGLE_PRIMARY ->
                List.of(
                        NAT,
                        DIRECT,
                        TUNNEL,
                        MODE_CHANGES,
                        DNS_MEMBERS,
                        LEAST_CONNECTIONS,
                        AFFINITY,
                        SPARE_POOL,
                        FAIL_OPEN,
                        WITHDRAW,
                        MIN_ELIGIBLE,
                        REPORTED_WEIGHTS,
                        NO_PROBES,
                        PANIC,
                        THEN_IDLE,
                        THEN_PARTITION,
                        THEN_VIP_MIGRATION);
            case DNS_MEMBERS -> List.of(SPARE_POOL, MIN_ELIGIBLE, REPORTED_WEIGHTS, THEN_IDLE);
            case LEAST_CONNECTIONS -> List.of(NAT, DIRECT, TUNNEL, MODE_CHANGES, AFFINITY);
            case WITHDRAW -> List.of(FAIL_OPEN);
            case REJECT -> List.of(FAIL_OPEN, WITHDRAW);
            case NO_PROBES -> List.of(REPORTED_WEIGHTS);
            case OTHER_CHECK -> List.of(REPORTED_WEIGHTS, NO_PROBES);
            case THEN_PARTITION -> List.of(DEDICATED, BGP);
            case THEN_VIP_MIGRATION -> List.of(SECOND_VIP, AFFINITY, THEN_IDLE);
            default -> List.of();
        };
    }

    @Override
    public String toString() {
        return Names.of(this);
    }
}
