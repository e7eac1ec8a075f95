package io.quorumlb.node.core.balance;

import io.quorumlb.node.core.balance.state.TrafficEstimate;

/**
 * Bounds a member's share of the new connections. A burst is over before any count shows it, so every table must be
 * safe for the largest burst of which there is evidence: the pool's recent peak, and the size that a limit implies.
 */
final class BurstBound {
    /** The part by which a share may exceed the fair one while the connections are long. */
    private static final double EXTRA = 0.5;

    /** With a lifetime up to this, a correction and a burst's excess both end soon, and {@link #EXTRA} doubles. */
    private static final double SHORT_LIFETIME_SECONDS = 40;

    /** The additional connections of a burst that any member without a limit can take. */
    private static final double HARMLESS_CONNECTIONS = 12;

    /** After this long without an arrival, nothing suggests that the next connection will come alone. */
    private static final int QUIET_STEPS = 30;

    /** A burst is assumed to bring a member at least this part of its limit under plain hashing. */
    private static final double LIMIT_USE_MIN = 0.5;

    /** The part of the room below a limit that a correction may use. The rest is for the spread of the hash. */
    private static final double ROOM_USE = 1.0 / 3;

    /** Lets a pool near its limits still be corrected. It must be enough to justify a generation. */
    private static final double EXTRA_MIN = 0.12;

    private final PoolLoad load;
    private final double burst;
    private final double extra;
    private final double harmlessShare;

    /** The pool must have connections. */
    BurstBound(TrafficEstimate estimate, PoolLoad load) {
        boolean arriving = estimate.quietSteps() < QUIET_STEPS || TrafficEstimator.hasArrival(estimate, load);
        this.load = load;
        this.burst = Math.max(load.total(), estimate.peak().connections());
        this.extra = EXTRA * Math.clamp(2 * SHORT_LIFETIME_SECONDS * estimate.turnover() * load.total() / burst, 1, 2);
        this.harmlessShare = arriving ? HARMLESS_CONNECTIONS / burst : 0;
    }

    /** Returns the member's greatest share, which is above its fair one. */
    double shareMax(int i) {
        double fair = load.fairShare(i);
        int limit = load.member(i).limit();
        // The other members together keep at least half of their share.
        double added = Math.max(harmlessShare, extra * Math.min(fair, (1 - fair) / 2));
        if (limit > 0) {
            double use = Math.max(LIMIT_USE_MIN, burst * fair / limit);
            added = Math.min(added, fair * Math.max(EXTRA_MIN, ROOM_USE * (1 - use) / use));
        }
        return fair + added;
    }
}
