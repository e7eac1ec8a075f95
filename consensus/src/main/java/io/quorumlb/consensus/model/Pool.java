package io.quorumlb.consensus.model;

import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.ProbeAddress;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.ConnectAttempts;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Tunnel;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A group of members that share one slot table.
 *
 * @param id 1..65535, assigned by the state machine
 * @param name unique among pools
 * @param algorithm the algorithm that builds the table
 * @param slots the slot count M, a power of two, 256..65536
 * @param monitor the health monitor
 * @param guards limits on how much and how often the table may change
 * @param override the most recent guard override; empty if there never was one
 * @param minEligible the number of eligible members that an empty pool needs to recover, capped at the number of
 *     enabled members; 1..{@value #MIN_ELIGIBLE_MAX}
 * @param expectedHealthy the number of serving members below which the pool is degraded, capped at the number of
 *     enabled members; 1..{@value #MIN_ELIGIBLE_MAX}, or 0 for all
 * @param monitorUntried true while most eligible members have passed only an earlier monitor, not the current one
 * @param follow the source of a linked pool's members; empty if the pool has its own
 * @param dns the DNS name whose records become members; empty if all members are static
 * @param upgrade a requested algorithm or slot count that is not in use yet
 * @param forwarding the forwarding mode
 * @param tunnel the tunnel that the pool uses in that mode
 * @param balance the distribution of new connections
 * @param memberMaxConnections the connection limit of each member that has none of its own; 0 for none
 * @param onFailure the effect of a failed health check on established connections
 * @param tcpIdleTimeout the minimum time for which a silent TCP connection keeps its member; see {@link PoolTimeout}
 * @param udpIdleTimeout the same for a UDP flow
 * @param affinityTimeout the time for which a silent client keeps its member; empty without client affinity
 * @param singlePrimary true if at most one member may receive traffic
 * @param healthyStandbys true if the standbys of a single-primary pool are expected to pass their check
 * @param lease the time for which a node forwards a single-primary pool without contact with a quorum
 * @param logConnections true if the nodes write the pool's connections to their connection logs
 * @param hostTimeout the time for which the host of a member that is down must be silent to count as unreachable;
 *     empty for the default
 * @param pathChecks true if the nodes check the paths from their source addresses to the members
 * @param connectAttempts the number of members that a source NAT handshake may try, 1..{@value ConnectAttempts#MAX}
 * @param service the other objects of the pool's service; empty if only their names connect them
 * @param portPool true for a linked pool that the state machine maintains for a port of a service
 * @param furtherPorts the TCP ports that a member must accept besides passing the monitor, in ascending order; the
 *     state machine derives them from the service's listeners
 * @param meta labels and the revision of the last change
 */
@RecordBuilder
public record Pool(
        int id,
        String name,
        HashAlgoVersion algorithm,
        int slots,
        HealthMonitor monitor,
        PoolGuards guards,
        Optional<GuardOverride> override,
        int minEligible,
        int expectedHealthy,
        boolean monitorUntried,
        Optional<FollowedPool> follow,
        Optional<DnsSource> dns,
        Optional<PoolUpgrade> upgrade,
        Forwarding forwarding,
        Tunnel tunnel,
        BalanceMethod balance,
        int memberMaxConnections,
        OnFailure onFailure,
        Duration tcpIdleTimeout,
        Duration udpIdleTimeout,
        Optional<Duration> affinityTimeout,
        boolean singlePrimary,
        boolean healthyStandbys,
        Duration lease,
        boolean logConnections,
        Optional<Duration> hostTimeout,
        boolean pathChecks,
        int connectAttempts,
        Optional<ServiceParts> service,
        boolean portPool,
        List<Integer> furtherPorts,
        ObjectMeta meta)
        implements ConfigObject, PoolBuilder.With {
    /** The maximum of {@link #minEligible}. */
    public static final int MIN_ELIGIBLE_MAX = 65_535;

    /** Selects the single-primary pools. */
    public static final IdFilter<Pool> SINGLE_PRIMARY = new IdFilter<>(Pool::singlePrimary);

    /** Selects the pools whose connections are logged. */
    public static final IdFilter<Pool> LOGGED = new IdFilter<>(Pool::logConnections);

    /** Validates the name, the slot count, the timeouts, the attempts and the member counts. */
    public Pool {
        ObjectName.require("pool name", name);
        SlotTable.requireSlots(slots);
        furtherPorts = List.copyOf(furtherPorts);
        Member.requireLimit("member_max_connections", memberMaxConnections, "pool", name);
        PoolTimeout.TCP_IDLE.require(tcpIdleTimeout);
        PoolTimeout.UDP_IDLE.require(udpIdleTimeout);
        PoolTimeout.LEASE.require(lease);
        hostTimeout.ifPresent(PoolTimeout.HOST::require);
        affinityTimeout.ifPresent(PoolTimeout.AFFINITY::require);
        ConnectAttempts.require(connectAttempts);
        if (minEligible < 1 || minEligible > MIN_ELIGIBLE_MAX) {
            throw new IllegalArgumentException(
                    "min_eligible %d of pool '%s' is outside 1..%d".formatted(minEligible, name, MIN_ELIGIBLE_MAX));
        }
        if (expectedHealthy < 0 || expectedHealthy > MIN_ELIGIBLE_MAX) {
            throw new IllegalArgumentException("expected_healthy %d of pool '%s' is outside 0..%d"
                    .formatted(expectedHealthy, name, MIN_ELIGIBLE_MAX));
        }
    }

    /** Returns a pool whose other fields have the values that the Raft log leaves unset. */
    public static Pool withDefaults(int id, String name, HashAlgoVersion algorithm, int slots, HealthMonitor monitor) {
        return new Pool(
                id,
                name,
                algorithm,
                slots,
                monitor,
                PoolGuards.DEFAULT,
                Optional.empty(),
                1,
                0,
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Forwarding.NAT,
                Tunnel.DEFAULT,
                BalanceMethod.HASH,
                0,
                OnFailure.RESET,
                PoolTimeout.TCP_IDLE_DEFAULT,
                PoolTimeout.UDP_IDLE_DEFAULT,
                Optional.empty(),
                false,
                false,
                PoolTimeout.LEASE_DEFAULT,
                false,
                Optional.empty(),
                true,
                ConnectAttempts.DEFAULT,
                Optional.empty(),
                false,
                List.of(),
                ObjectMeta.NONE);
    }

    /** Returns the name under which the configuration knows the pool: its own, or for a port pool that of its source. */
    public String configuredName() {
        return portPool ? follow.map(FollowedPool::name).orElse(name) : name;
    }

    /** Returns the algorithm of the pending upgrade, or else the one in use. */
    public HashAlgoVersion desiredAlgorithm() {
        return upgrade.map(PoolUpgrade::algorithm).orElse(algorithm);
    }

    /** Returns the slot count of the pending upgrade, or else the one in use. */
    public int desiredSlots() {
        return upgrade.map(PoolUpgrade::slots).orElse(slots);
    }

    /** Returns a copy with the given algorithm and slot count in use and no pending upgrade. */
    public Pool withTable(HashAlgoVersion newAlgorithm, int newSlots) {
        return with().algorithm(newAlgorithm)
                .slots(newSlots)
                .upgrade(Optional.empty())
                .build();
    }

    /** Returns the host timeout, or its default. */
    public Duration effectiveHostTimeout() {
        return hostTimeout.orElse(singlePrimary ? PoolTimeout.PRIMARY_HOST_DEFAULT : PoolTimeout.HOST_DEFAULT);
    }

    /** Returns the connection limit of one of the pool's members; 0 for none. */
    public int limitOf(Member member) {
        return member.maxConnections() > 0 ? member.maxConnections() : memberMaxConnections;
    }

    /** Returns true if probes go to the pool's VIPs on each member instead of the member's address. */
    public boolean probesVips() {
        return forwarding.returnsDirectly() && monitor.address() != ProbeAddress.MEMBER && monitor.sendsProbes();
    }

    /** Returns how many of the given number of enabled members are expected to serve. */
    public int expectedOf(int enabled) {
        int expected = singlePrimary ? 1 : expectedHealthy;
        return expected == 0 ? enabled : Math.min(expected, enabled);
    }

    /** Returns true if this pool is linked to the named pool. */
    public boolean follows(String pool) {
        return follow.filter(followed -> followed.name().equals(pool)).isPresent();
    }
}
