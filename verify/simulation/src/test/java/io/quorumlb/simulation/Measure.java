package io.quorumlb.simulation;

/** The things that a run counts as it checks them. A {@link Minimum} refers to these counts. */
enum Measure {
    /** Established connections that the guarantee covered to their end. */
    CONNECTIONS("connections"),
    /** New connections for which no outage was permitted. */
    DEADLINES("new connections with a deadline"),
    THROUGH_FAULT("connections that outlived a node fault"),
    OUTLIVED_SLOT("connections that outlived their slot"),
    /** Connections that had to reach their client's earlier member. */
    AFFINITY("connections with affinity"),
    /** Those of them that opened while a controller recorded the clients. */
    AFFINITY_LEASE("connections with affinity during a lease"),
    /** Source NAT connections whose packets reached a second node before their copy. */
    MOVED_WHILE_YOUNG("connections that moved before their copy"),
    /** Source NAT connections that had to stay without a copy. */
    NOT_COPIED("connections too short for a copy"),
    /** Source NAT handshakes that have outlasted a peer's wait for an unknown connection. */
    SLOW_HANDSHAKES("handshakes of distant clients"),
    RETRIED_HANDSHAKES("handshakes that a controller has completed"),
    RESET_BY_PROBE("connections reset at both ends after a probe"),
    /** Connections that kept sending after the admission of their member's successor. */
    FORMER_PRIMARY("connections to a former primary"),
    PRIMARY_CHANGES("changes of the primary"),
    /** Proposed changes of a member's eligibility, each compared with the real probe results. */
    VERDICTS("verdicts"),
    GENERATIONS("generations"),
    REBUILDS("full rebuilds"),
    FORKS("copies of nodes"),
    INPUT_CHANGES("local changes that altered flows"),
    /** Commits that moved gateway addresses away from their node. */
    FAILOVERS("failovers"),
    WRITES("acknowledged writes"),
    LOSSY_CRASHES("crashes that lost unsynced writes"),
    REPORTED_WEIGHTS("changes of reported weights"),
    OVERFLOW_PACKETS("overflow packets"),
    REMOVALS("removals of nodes"),
    API_READS("API reads"),
    API_WRITES("API writes"),
    API_RETRIES("retries of API writes"),
    LOAD_ADJUSTMENTS("load adjustments"),
    DNS_CHANGES("changes of discovered members"),
    WEBHOOK_EVENTS("webhook events");

    private final String label;

    Measure(String label) {
        this.label = label;
    }

    @Override
    public String toString() {
        return label;
    }
}
