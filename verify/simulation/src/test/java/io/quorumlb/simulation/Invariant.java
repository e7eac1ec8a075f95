package io.quorumlb.simulation;

/** The invariants that must hold after every event, under any fault. */
enum Invariant {
    /** A generation number has one digest on all nodes at all times, and its definition builds to that digest. */
    ONE_DIGEST_PER_GENERATION,
    /** Generation numbers increase by one, on each node and across the cluster. */
    GENERATIONS_ARE_CONSECUTIVE,
    /** All nodes have the same state at the same index. */
    ONE_HISTORY,
    /**
     * The marker and the table that a node installs belong to a committed generation. That generation was current on
     * the node within the last 5 s, or the node restores its last table while it lacks an eligible member's MAC address.
     */
    ONLY_COMMITTED_IS_INSTALLED,
    /** {@code CONVERGED} is reported only for the flows in the last dump. The test reads the flows itself. */
    VERIFIED_BY_READ_BACK,
    /**
     * The flows and neighbours of a node that has verified its switch equal a full rebuild. That also holds for copies of
     * the node whose MAC addresses, IP addresses, port numbers, routes, routers and links change.
     */
    FLOWS_EQUAL_FULL_REBUILD,
    /**
     * Whenever a node reports a revision as verified, or a wait for it succeeds, the switch holds the listeners, rate
     * limits, tc filters and generation of that revision or a later one. A switch that was just damaged is exempt.
     */
    VERIFIED_REVISION_IS_INSTALLED,
    /**
     * No slot leads to a member that no generation made eligible. The fail-open table covers the members enabled at
     * some point, and is used only if the policy requires it and the pool was empty on that node within the last 5 s.
     * After convergence every packet follows the table.
     */
    ONLY_ELIGIBLE_MEMBERS,
    /** A generation admits no member that a write took out of traffic while the generation was in flight. */
    GENERATIONS_UNDO_NO_WRITE,
    /** An entry is first applied only if a majority was recently connected. */
    NO_COMMIT_WITHOUT_QUORUM,
    /**
     * Health changes a member's eligibility, or ends its connections, only if a majority of all voters had fresh, consecutive results that agree.
     * The test counts the results itself. Only a pool with a panic threshold admits members without that. A member
     * that bans every node may leave the table.
     */
    VERDICT_BY_MAJORITY,
    /**
     * A serving member's reported weight changes only as far as a majority recently read it. With the trait
     * {@code reported-weights}, hosts change their weights and one voter reads random ones.
     */
    WEIGHT_BY_MAJORITY,
    /**
     * One voter alone changes nothing. One blind observer, stale observations, or a blind majority beside a healthy
     * voter cause no generation at all.
     */
    BLIND_OBSERVER_CHANGES_NOTHING,
    /**
     * A blind observer is out of service within the sum of the detection time, the grace period and the leader's grant.
     */
    BLIND_OBSERVER_LEAVES,

    /**
     * Before a leader activates another algorithm or slot count, every node in service has built exactly that table.
     */
    UPGRADE_NEEDS_ALL_NODES,
    /** On every node, an acknowledged revision was created by the acknowledged command. */
    ACKNOWLEDGED_WRITE_SURVIVES,
    /** Every retry of a write returns the revision that the write created. */
    WRITE_APPLIED_ONCE,
    /** A node lists the pools of a committed revision, and never of an older one than before, even after a restart. */
    READS_NEVER_GO_BACK,
    /**
     * Writes that share Raft log entries are applied in arrival order, also when their leader is killed, frozen or
     * replaced.
     */
    WRITES_KEEP_THEIR_ORDER,
    /** A packet whose slot keeps its owner reaches the same member before and after each change. */
    UNMOVED_SLOTS_KEEP_THEIR_MEMBER,
    /**
     * The later bundles of a split change affect no packet. The simulation splits small changes too, and crashes the
     * controller between their bundles.
     */
    FIRST_BUNDLE_CHANGES_ALL_FORWARDING,
    /**
     * Every packet of an established connection reaches the same socket of the same member, every reply comes from the
     * VIP, and no controller resets it, unless an excuse applies. See
     * {@code docs/internals/protocol/simulated-connections.md#excuses}.
     */
    ESTABLISHED_CONNECTIONS_SURVIVE,
    /**
     * Ten seconds after the last node fault, every switch has each source NAT connection that is older than a second,
     * and no node reports an unprotected one, or an unknown number for 3 s.
     */
    CONNECTIONS_BECOME_PROTECTED,
    /** No controller sends a source NAT connection that closed on its own node within 450 ms. */
    SHORT_CONNECTIONS_ARE_NOT_COPIED,
    /**
     * A new source NAT connection through a sound node fails only if every member that it may try has failed it, or has just
     * refused another client.
     */
    HANDSHAKES_TRY_OTHER_MEMBERS,
    /** After one member's SYN-ACK, a sound node passes that of no other member to the client. */
    ONE_MEMBER_ACCEPTS,
    /**
     * Within 3 s after the cluster ends a source NAT connection, both ends have an exact reset, even if they are idle.
     * See {@code docs/internals/protocol/simulated-connections.md#source-nat}.
     */
    ENDED_CONNECTIONS_ARE_RESET,
    /**
     * In a single-primary pool, no two switches forward to different members, and no old connection reaches a
     * former primary once its successor is admitted.
     */
    NEVER_TWO_PRIMARIES,
    /** A node grants its lease to a primary only after a successful read barrier of the same renewal. */
    LEASE_NEEDS_QUORUM,
    /** With an affinity timeout, a client's new connection reaches the member of its earlier ones. */
    CLIENTS_KEEP_THEIR_MEMBER,
    /** Two minutes after the last packet, no handover is open and every connection table is empty. */
    HANDOVERS_END,

    /**
     * A drained or deleted member, or a failed one with {@code on_failure: drain}, loses its connections only if a
     * majority recently got no packet from its host. A pool with only UDP listeners is exempt.
     */
    RELEASED_ONLY_WHEN_UNREACHABLE,
    /**
     * A fault that all nodes share, and its repair, cost no TCP connection that would have survived directly. Only an
     * idle timeout or another step excuses a break.
     */
    SHARED_FAULTS_END_NO_CONNECTION,
    /**
     * After a start or pause, a switch is changed only from a state at least as new as the Raft log was at that time,
     * except to stop dropping unknown connections. See {@code docs/internals/protocol/completeness.md#gaps}.
     */
    NO_STALE_CHANGE_AFTER_PAUSE,
    /**
     * The sender of each gateway advertisement owns the gateway at its applied index, which is no older than its last
     * pause. After convergence only the preferred owner responds for each gateway. In a routed segment the same holds for normal routes: every other node has a backup route, and none uses ARP for them.
     */
    GATEWAYS_FOLLOW_THE_LOG,
    /**
     * Only the switch of a node that the Raft log made the owner answers for an owned VIP. The owner stops only by a commit or a
     * fault of its switch, so it keeps answering without a quorum.
     */
    VIPS_FOLLOW_THE_LOG,
    /**
     * Once a VIP's owner has reached another switch for 5 s, that switch no longer answers, even without a controller.
     * After a partition the owner announces the VIP again within those 5 s.
     */
    ONE_VIP_OWNER_AFTER_HEALING,
    /** A provisional holder stops answering for a VIP within 3 s once it reaches another node that answers. */
    PROVISIONAL_HOLDER_YIELDS,
    /** A VIP stays with its new owner when the old one has recovered. */
    NO_VIP_FAILBACK,
    /**
     * With the trait {@code then-address-conflict}, another host takes addresses. The API rejects a new VIP or source address
     * while that host has it, and only then. A conflict on a VIP or gateway address in use is reported within 30 s,
     * also across a controller restart, and no longer 16 s after its end.
     */
    ADDRESS_CONFLICTS_ARE_FOUND,
    /**
     * With the trait {@code dns-members}, SRV records change, rotate and fail. A discovered member was in
     * a response, is drained only after the hold time and while another member serves, and is deleted only after the
     * drain time. After healing, the members equal the records.
     */
    MEMBERS_FOLLOW_DNS,
    /**
     * A receiver gets every event in order, unless a later message reports it as lost. Member events match the
     * generations of every pool.
     */
    WEBHOOKS_IN_ORDER_WITHOUT_SILENT_LOSS,
    /** Foreign flows survive every change. */
    FOREIGN_FLOWS_STAY,
    /** There are at most 60 generations in 10 s, plus one per write. */
    NO_GENERATION_STORM,
    /** A pool is adjusted to its load at most once per second, and a leader adjusts at most five times per second. */
    ADJUSTMENTS_ARE_PACED,
    /**
     * A member is full only while at least half of the forwarding voters recently counted over 90 % of its limit. With
     * {@code least-connections}, operators change both settings, and one voter's counts are random.
     */
    FULL_BY_QUORUM,
    /**
     * Least connections evens out a slow member and rests within 90 s. An idle pool returns to its plain
     * weights.
     */
    LOAD_BECOMES_EVEN,
    /**
     * No node applies an entry or state above its feature level. Once only new nodes remain, the cluster reaches their
     * level.
     */
    ENTRIES_WITHIN_FEATURE_LEVEL,
    /** No event makes the core throw, not even an exception that it contains. */
    CORE_NEVER_THROWS,
    /**
     * The committed set of nodes in service is never empty, and the nodes that could serve are never all withdrawn. An
     * empty pool exempts only the routes of its own listener. The loss of a lease or a BGP session exempts only its own
     * node's route. After an expired lease, the others have 15 s to return to service.
     */
    ONE_NODE_STAYS_IN_SERVICE,
    /** Another node takes over the VIP of an owner that is cut off, within 3 s and an election. */
    MAJORITY_MAKES_PROGRESS,
    /**
     * While a majority of the voters can communicate and some node can serve a listener, its new and copied connections
     * work from 10 s after the start of a lasting fault. A member's failure adds the time of its check. Outside those
     * times, no client's packet fails three times in a row.
     */
    BEST_NODE_SERVES,
    /** From 40 s after the start of a lasting fault, no address moves and no node enters or leaves service.
     * A fault of all nodes moves nothing. */
    OWNERSHIP_SETTLES,
    /** If any node reports that the cluster would survive the loss of a node, the clients do survive it,
     * unless a fault shows only with the next change. A cluster without a fault reports that for every node. */
    REDUNDANCY_IS_REAL,
    /**
     * If another node has a sound path, clients' packets avoid a ban or a small MTU after 15 s, and a port that loses 4 %
     * after 60 s. New connections also avoid a member that bans every node.
     */
    TRAFFIC_AVOIDS_BAD_PATHS,
    /** If no node has a sound path, no node reports {@code serving}. If only the standbys are banned, every node reports the risk. */
    PATH_FAULTS_ARE_REPORTED,
    /** Faults that no move would cure move nothing: banned standbys, shared loss, a lossy member, a flood and saturated hosts. */
    NO_FALSE_ALARMS,
    /**
     * Under 50 writes per second to a Raft log that commits more slowly, a dead member leaves every switch within the
     * bound and returns when it recovers. The writes go to its own pool or to another.
     */
    HEALTH_CHANGES_UNDER_WRITE_LOAD,
    /**
     * With an old and a new VIP over the same members, a reply's source is the VIP that the client addressed. This
     * holds for every pair of request and reply nodes, and after the old VIP is deleted.
     */
    REPLIES_COME_FROM_THE_VIP,
    /**
     * Overflow is accepted only from its senders, reaches the same member as a client's packet, and never leaves
     * through a tunnel fallback.
     */
    OVERFLOW_ENDS_HERE,
    /**
     * On every node with a listener's current configuration: if the listener is reported {@code serving} or
     * {@code degraded}, a client packet passes a BGP route and a switch to a member. If it is reported {@code down}, no
     * packet reaches an eligible member through a node whose controller is reachable and has finished starting. A
     * report may be stale for at most 8.2 s.
     */
    STATUS_MATCHES_REACHABILITY,
    /** A node in maintenance never announces its routes again before an operator ends it, even across restarts. */
    MAINTENANCE_LASTS,
    /**
     * After a start, a pause or a change of its switch, a node renews its route lease only once it has caught up with
     * the Raft log and read the switch again.
     */
    ROUTE_LEASE_NEEDS_VERIFICATION,
    /**
     * With the trait {@code witness}, the last node is a witness. It requests nothing of a switch or the network, and
     * owns no VIP or gateway.
     */
    WITNESS_FORWARDS_NOTHING,
    /**
     * After healing there is one leader, and the state, members, verified tables, packet paths and routes are correct
     * and stay so. No switch keeps a flow of a deleted listener in its listener table.
     */
    CONVERGES_WITHIN_BOUND
}
