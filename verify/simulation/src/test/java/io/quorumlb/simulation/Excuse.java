package io.quorumlb.simulation;

/** The reasons for which a connection may break, or get no response. */
enum Excuse {
    // A commit has ended the connection; see CommittedEnds.
    MEMBER_FAILED,
    PRIMARY_CHANGED,
    CUT_BY_OPERATOR,
    MODE_CHANGED,

    // One of its packets was at risk; see BreakExcuses.
    IDLE_TIMEOUT,
    STALE_NODE,
    POOL_REFILLED,
    EMERGENCY_TABLE,
    NO_COPY,
    ALTERED_FLOW,

    // It may have to wait; see OutageExcuses.
    FAILOVER,
    NO_ABLE_NODE,
    POOL_EMPTY,
    SERVER_DOWN,
    // It meets a ban or a small MTU; see PathExcuses.
    REROUTING,
    NO_BETTER_PATH,
    BANNED
}
