package io.quorumlb.simulation;

/** The invariants that must hold after every event, under any fault. */
enum Invariant {
    /**
     * A pool's generation number has one digest on every node at all times, and its definition builds to that digest.
     */
    ONE_DIGEST_PER_GENERATION,
    /** Generation numbers increase by exactly one. */
    GENERATIONS_ARE_CONSECUTIVE,
    /** Every node has the same state at the same index. */
    ONE_HISTORY,
    /** A node installs only committed generations. */
    ONLY_COMMITTED_IS_INSTALLED,
    /** A node reports a generation as verified only if the last flow dump showed exactly that generation. */
    VERIFIED_BY_READ_BACK,
    /** A revision is reported as verified, and a wait for it succeeds, only if the switch holds it or a later one. */
    VERIFIED_REVISION_IS_INSTALLED,
    /** No slot leads to a member that no committed generation made eligible. */
    ONLY_ELIGIBLE_MEMBERS,
    /** A generation admits no member that a write took out of traffic while the generation was in flight. */
    GENERATIONS_UNDO_NO_WRITE,
    /** Nothing is committed without a connected majority. */
    NO_COMMIT_WITHOUT_QUORUM,
    /**
     * Health changes a member's eligibility only if a majority of all voters has fresh, consecutive results that agree.
     */
    VERDICT_BY_MAJORITY,
    /** A serving member's reported weight changes only as far as a majority of all voters has read it. */
    WEIGHT_BY_MAJORITY,
    /** A single dissenting observer causes no generation. */
    BLIND_OBSERVER_CHANGES_NOTHING,
    /** A node that cannot reach the members that the others reach leaves service. */
    BLIND_OBSERVER_LEAVES,
    /** A majority of blind observers does not take a pool down that another voter sees up. */
    BLIND_MAJORITY_IS_HELD,
    /** A pool's algorithm or slot count changes only after every node in service has built the new table. */
    UPGRADE_NEEDS_ALL_NODES,
    /** An acknowledged write is never lost. */
    ACKNOWLEDGED_WRITE_SURVIVES,
    /** A retried write returns its first result and is not applied again. */
    WRITE_APPLIED_ONCE,
    /** Writes that share Raft log entries are applied in the order in which the leader received them. */
    WRITES_KEEP_THEIR_ORDER,
    /** A packet whose slot keeps its owner goes to the same member before and after a change. */
    UNMOVED_SLOTS_KEEP_THEIR_MEMBER,
    /** The later bundles of a split change affect no packet, so a crash between them is safe. */
    FIRST_BUNDLE_CHANGES_ALL_FORWARDING,
    /** An established connection keeps its member and stays reachable, except for a reason in {@link Exclusions}. */
    ESTABLISHED_CONNECTIONS_SURVIVE,
    /** While no node has a fault, every switch has each lasting source NAT connection, and no node reports otherwise. */
    CONNECTIONS_BECOME_PROTECTED,
    /** A source NAT connection that closes within half a second is never copied. */
    SHORT_CONNECTIONS_ARE_NOT_COPIED,
    /** Both ends of a source NAT connection that the cluster ends get a reset, even if they are idle. */
    ENDED_CONNECTIONS_ARE_RESET,
    /** The switches never forward to two members of a single-primary pool at the same time. */
    NEVER_TWO_PRIMARIES,
    /** A node grants its lease to a primary only after a successful read barrier of the same renewal. */
    LEASE_NEEDS_QUORUM,
    /** With an affinity timeout, a client's new connections reach the member of its earlier ones. */
    CLIENTS_KEEP_THEIR_MEMBER,
    /** Without traffic every handover ends, and the connection tables become empty. */
    HANDOVERS_END,

    /** A drained or deleted member, or a failed one in a pool that drains those, loses its connections only with its host. */
    RELEASED_ONLY_WHEN_UNREACHABLE,
    /**
     * After a start or pause, a node changes its switch only from a state at least as new as the Raft log was at that
     * time.
     */
    NO_STALE_CHANGE_AFTER_PAUSE,
    /**
     * A node advertises a gateway only if the Raft log assigns it to that node, at an index no older than its last
     * pause.
     */
    GATEWAYS_FOLLOW_THE_LOG,
    /** Only a committed owner answers for a VIP, and it stops only by a commit, also without a quorum. */
    VIPS_FOLLOW_THE_LOG,
    /** Within 5 s after a partition only a VIP's owner answers, and it has announced the VIP again. */
    ONE_VIP_OWNER_AFTER_HEALING,
    /** A VIP does not return to a recovered node by itself. */
    NO_VIP_FAILBACK,
    /**
     * No write claims an address that another host answers for. A host that starts to answer for a VIP, gateway or source
     * address is reported, until it stops.
     */
    ADDRESS_CONFLICTS_ARE_FOUND,
    /** A discovered member is drained only after the hold time and while another serves, and the members reach the records. */
    MEMBERS_FOLLOW_DNS,
    /** A webhook receives every event in order, unless a later message reports it as lost. */
    WEBHOOKS_IN_ORDER_WITHOUT_SILENT_LOSS,
    /** Foreign flows are never modified. */
    FOREIGN_FLOWS_STAY,
    /** The rate of generations stays bounded. */
    NO_GENERATION_STORM,
    /** The leader adjusts a pool to its load at most once per second, and all pools at most five times per second. */
    ADJUSTMENTS_ARE_PACED,
    /** A member is full only while at least half of the voters that carry traffic count it near its limit. */
    FULL_BY_QUORUM,
    /** Least connections evens out a slow member and then rests, and an idle pool returns to its plain weights. */
    LOAD_BECOMES_EVEN,
    /** No node receives an entry or state above its feature level. */
    ENTRIES_WITHIN_FEATURE_LEVEL,
    /** No event makes the core throw, in any state. */
    CORE_NEVER_THROWS,
    /** The nodes never all leave service voluntarily. */
    ONE_NODE_STAYS_IN_SERVICE,
    /** While a minority of the nodes is down, the others remove a dead member within the bound. */
    MAJORITY_MAKES_PROGRESS,
    /** Under steady writes to a slow log, a dead member leaves every switch within the bound and a recovered one returns. */
    HEALTH_CHANGES_UNDER_WRITE_LOAD,
    /** A reply's source is the VIP that the client addressed, whichever node the reply passes. */
    REPLIES_COME_FROM_THE_VIP,
    /** Overflow is accepted only from its senders, is served like a client's packet, and never overflows again. */
    OVERFLOW_ENDS_HERE,
    /** A service reported as serving is reachable, and one reported as down is not, except for stale reports. */
    STATUS_MATCHES_REACHABILITY,
    /** A node in maintenance announces nothing after its withdrawal, even across restarts. */
    MAINTENANCE_LASTS,
    /** A node renews its route lease only if it has caught up and read its switch since its last pause and change. */
    ROUTE_LEASE_NEEDS_VERIFICATION,
    /** A witness requests nothing of a switch or the network, and owns no address. */
    WITNESS_FORWARDS_NOTHING,
    /** After all faults have healed, the cluster converges to the correct state within the bound. */
    CONVERGES_WITHIN_BOUND
}
