package io.quorumlb.simulation;

/** Bugs that are injected between the core and the simulated world, to show that the simulation detects them. */
enum PlantedBug {
    /** No bug. */
    NOTHING,
    /** The switch is not read back: the node is told that it holds the flows that were sent. */
    TRUSTS_MEMORY,
    /** A wait compares only the pool's generation, not the verified revision. */
    WAITS_FOR_GENERATION_ONLY,
    /** A relayed record's age restarts at the relay. */
    FORGETS_AGE_WHEN_RELAYING,
    /** A stale record is republished under new sequence numbers. */
    COUNTS_STALE_OBSERVATIONS,
    /** Unreachable voters are assumed to agree with the local node. */
    MAJORITY_OF_THE_REACHABLE,
    /** Fewer than three successes between failures do not count. */
    COUNTS_NOT_CONSECUTIVELY,
    /** The leader numbers generations by its clock, and the state machine accepts that. */
    NUMBERS_BY_CLOCK,
    /** A restarted node keeps its previous incarnation. */
    FORGETS_INCARNATIONS,
    /** Each node orders the members by its own hash set. */
    ORDER_OF_A_HASH_SET,
    /** A proposed generation is installed before it is committed. */
    INSTALLS_BEFORE_COMMIT,
    /** A node skips the read barrier after a pause. */
    NO_BARRIER_AFTER_A_PAUSE,
    /** A node does not learn that its gateways have failed over. */
    GATEWAYS_STAY_AT_HOME,
    /** The owner of a VIP sends no claims. */
    SENDS_NO_VIP_CLAIMS,
    /** A node polls only its VIPs for conflicts. */
    WATCHES_NO_GATEWAYS,
    /** The owner of a VIP announces it only in the seconds after it has taken it over. */
    ANNOUNCES_VIPS_ONCE,
    /** VIPs return to a recovered node together with its gateways. */
    VIPS_FAIL_BACK,
    /** A node without a leader takes every VIP over. */
    TAKES_VIPS_WITHOUT_QUORUM,
    /** A node ignores handovers. */
    CONNECTIONS_GO_WITH_SLOTS,
    /** The connection table's copy of a new connection is lost, so the peers learn of it only from the sweep. */
    DROPS_COPIES,
    /** A node with an empty switch takes its table for complete without fetching any entry. */
    SKIPS_TABLE_TRANSFER,
    /** The entries of an earlier handover count in the next one. */
    IGNORES_EPOCHS,
    /** A handover ends a fixed time after its change, whatever connections are left. */
    ENDS_HANDOVERS_BY_TIMER,
    /** A second change overwrites the previous owners of the first. */
    OVERWRITES_PREVIOUS_OWNERS,
    /** No sweep runs, so stale entries stay and the copies of UDP flows expire. */
    NEVER_SWEEPS,
    /** A switch does not pass unknown packets of source NAT on to its peers. */
    NEVER_RELAYS,
    /** A controller tries no other member for a refused handshake. */
    NEVER_RETRIES,
    /** A controller resets an unknown source NAT connection although a peer has it. */
    RESETS_WITHOUT_QUERY,
    /** A controller does not repeat the source NAT copies of a failed call. */
    FORGETS_FAILED_COPIES,
    /** An ended source NAT connection is reset only when one of its ends sends a packet. */
    NEVER_ENDS_IDLE_CONNECTIONS,
    /** The leader admits the next primary as soon as the fence is committed. */
    SKIPS_FENCE_WAIT,
    /** Every failed health check counts as a host that does not respond. */
    FAILED_CHECK_IS_DEATH,
    /** The switches release the connections that a generation keeps for a failed member. */
    IGNORES_RETENTION,
    /** One node builds a different table than the others for a pool upgrade. */
    BUILDS_ANOTHER_PLANNED_TABLE,
    /** An unknown outcome is reported as success. */
    UNKNOWN_IS_DONE,
    /** A retried write is applied again. */
    FORGETS_REQUESTS,
    /** No leader advances the replicated clock, so holds never expire. */
    HOLDS_NEVER_END,
    /** A switch fails open although some members are up. */
    OPENS_WITHOUT_NEED,
    /** Routes count as exported although the BGP session is down. */
    IGNORES_BGP_SESSIONS,
    /** Exported routes are not seen. */
    MISSES_EXPORTS,
    /** A member that DNS no longer lists is drained before the hold time. */
    DRAINS_BEFORE_DNS_HOLD,
    /** A refused webhook request counts as delivered. */
    LOSES_WEBHOOK_EVENTS,
    /** Every path check counts as passed. */
    IGNORES_BANS,
    /** No echo request is sent. */
    SENDS_NO_ECHOES,
    /** A bundle is applied only in part. */
    HALF_A_BUNDLE,
    /** A node of an older version is treated as current. */
    OLD_VERSIONS_PASS_FOR_NEW,
    /** A replica acknowledges entries and votes before they are on its disk. */
    ACKNOWLEDGES_BEFORE_SYNC,
    /** The log commits with less than a majority. */
    LOG_WITHOUT_MAJORITY
}
