package io.quorumlb.feature;

import java.util.Arrays;

/**
 * The behaviours that depend on the cluster's feature level, each with the level that enables it. Code asks for a
 * feature by name and never compares a level with a number.
 *
 * <p>The state machine replays old Raft logs by these levels, so a released constant keeps its level. Nothing else may ask
 * for it, because no node acts below the previous release's level. A new constant takes the level after that one.
 * A field that is only accepted or rejected as a whole needs just its
 * {@code since} mark in the {@code .proto} file, but every marked level has at least one constant here.
 */
public enum Feature {
    // Release 0.2.

    /** The state keeps a history of revisions, which can be undone. */
    REVISION_HISTORY(1),
    /** The nodes and their voting status are committed. */
    COMMITTED_MEMBERSHIP(1),
    /** Far-future timestamps are rejected, and results of requests are evicted while the clock is stalled. */
    CLOCK_BOUNDS(1),
    /** Retired members leave a table's base when a member is added, or when there are too many. */
    AUTOMATIC_COMPACTION(1),
    /** Deleting members or moving a listener is subject to the disruption guard. */
    DELETION_GUARD(1),
    /** A deletion that was rejected at a drain's deadline is retried. */
    DELETION_RETRY(1),
    /** The IDs of deleted objects are reused. */
    ID_REUSE(1),
    /** A changed monitor goes through a trial before it can empty a pool. */
    MONITOR_TRIAL(1),
    /** The total slot count is limited. */
    SLOT_LIMIT(1),
    /** Several listeners may share a member port. */
    SHARED_MEMBER_PORTS(1),
    /** The state records that a slot function was chosen, and the leader chooses one for a new cluster. */
    SLOT_FUNCTION_CHOICE(1),

    // Release 0.3.

    /** A VIP may lie inside a segment, and has a committed owner that answers ARP and NDP. */
    VIP_OWNERSHIP(2),
    /** A VIP or source address may not be the address of a node. */
    NODE_ADDRESS_CHECKS(2),
    /** A segment can gain or lose an address family. */
    SEGMENT_FAMILY_CHANGES(2),
    /** A pool may forward by source NAT. */
    SOURCE_NAT(2),
    /** A proposed generation survives writes that were committed since it was planned. */
    CONCURRENT_WRITES(2),
    /** The listener-member pairs and the members of linked pools are limited. */
    SIZE_LIMITS(2),
    /** A cluster may have more than 16 nodes. */
    LARGE_CLUSTERS(2),

    // Release 1.0.0.

    /** The request cache, the audit log and the revision history are shared fairly between callers. */
    FAIR_SHARES(3),
    /** A tenant's write is also checked for its effects on timers, reachable members and shared capacities. */
    TENANT_EFFECT_CHECKS(3),
    /** A node may be a witness. */
    WITNESSES(3),
    /** Webhooks receive an event when a VIP gets a new owner. */
    VIP_EVENTS(3),
    /** A new webhook replaces one that was restored without its secrets. */
    WEBHOOK_REPLACEMENT(3),

    // Release 1.1.0.

    /** The state lists the leases that may outlast a change, and a pool may set its lease's length. */
    FORMER_LEASES(4),
    /** A node may be a member of a direct pool. */
    DIRECT_NODE_MEMBERS(4),
    /** A run keeps the members that an empty pool needs, and starts no panic mode. */
    RUN_OUTAGE_GUARD(4),
    /** A listener that begins to remember its UDP flows learns the existing ones in a handover. */
    AFFINITY_HANDOVER(4),

    // Release 1.2.0.

    /** A leaving node reports that it has drained, and a replacement ends the maintenance that it has started. */
    CONFIRMED_DEPARTURES(5),
    /** A member of a direct pool may become a node. */
    DIRECT_MEMBERS_JOIN(5),
    /** A change of a fail-open table keeps the TCP connections that depend on it. */
    FAIL_OPEN_HANDOVER(5),
    /** A pool's handover ends when its last listener leaves it without a handover. */
    ABANDONED_HANDOVERS(5),

    /** A pool records the parts of its service, which may have a port pool for each TCP port. */
    SERVICE_RECORDS(5),
    /** An outgoing member can be drained and held. */
    OUTGOING_MEMBER_CONTROL(5),

    // Release 1.3.0.

    /** Port pools use only spare slots, and cause no webhook events. A check leaves the port of a deleted listener. */
    INTERNAL_PORT_POOLS(6),
    /** The end of a monitor's trial keeps the revision of its pool. */
    TRIAL_KEEPS_REVISION(6),
    /** Without a quorum, a node may answer for the addresses of a dead one. A cluster setting turns that off. */
    PROVISIONAL_TAKEOVER(6),

    // Release 1.4.0.

    /** A webhook may have no limit on its attempts. Those with the earlier default limit lose it. */
    UNLIMITED_WEBHOOK_ATTEMPTS(7),

    /** A pool stores a host timeout of 2 s, which differs from the default. */
    EXPLICIT_HOST_TIMEOUT(7),
    /** A node checks its paths when a peer requests that for a planned move. */
    FRESH_PATH_CHECKS(7),
    /** A node reports the share of a pool's weight that blocks it, and the ranking compares those shares. */
    BLOCKED_SHARES(7),
    /** The nodes' cluster ports are committed, and no listener or probe may reach them. */
    ADDRESS_CONFINEMENT(7),
    /** A batch may override the disruption guards of its pools. */
    BATCHED_OVERRIDES(7),
    /** The revision in which a new node inherits gateways has a cause of its own, and is not a client's write. */
    GATEWAY_REVISIONS(7),
    /** A pool may set the number of members that a handshake tries. The default applies at every level. */
    CONNECT_ATTEMPTS(7),
    /** A write may come from a caller with the deployer role. */
    DEPLOYER_ROLE(7),
    /** The state has the time of the last backup. */
    BACKUP_RECORDS(7),
    /** A service's port pools and the port of its TCP check depend neither on the members' stored port nor on earlier settings. */
    DECLARED_PORTS(7),
    /** The cluster has a failover time. A node votes on a silent peer, and checks a router that a peer has lost. */
    FAILOVER_TIME(7),
    /** A segment may be routed. */
    ROUTED_SEGMENTS(7);

    private static final int HIGHEST_LEVEL =
            Arrays.stream(values()).mapToInt(Feature::level).max().orElseThrow();

    private final int level;

    Feature(int level) {
        this.level = level;
    }

    /** Returns the lowest feature level that has this feature. */
    public int level() {
        return level;
    }

    /** Returns true if a cluster, node or backup at the given feature level has this feature. */
    public boolean isEnabledAt(int featureLevel) {
        return featureLevel >= level;
    }

    /** Returns the lowest level that has every feature. */
    public static int highestLevel() {
        return HIGHEST_LEVEL;
    }
}
