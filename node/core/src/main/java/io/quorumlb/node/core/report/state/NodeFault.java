package io.quorumlb.node.core.report.state;

import io.quorumlb.net.IpFamily;
import java.util.Comparator;

/**
 * A reason why a node is not {@link Fitness#FIT}.
 *
 * <p>A fault is unconfirmed during its grace period, and again during the hold-down after its end. It then keeps the node from
 * taking traffic over, but does not cost it the traffic that it has. Nodes notice a shared fault at slightly different
 * times, and this margin keeps that from moving anything.
 *
 * @param reason a predicate for the node's name, for example {@code is in maintenance}
 * @param share its size, if it concerns a part of a pool
 */
public record NodeFault(Kind kind, boolean confirmed, String reason, Share share) {
    public NodeFault(Kind kind, boolean confirmed, String reason) {
        this(kind, confirmed, reason, Share.UNKNOWN);
    }

    /**
     * The percentage of a pool's weight that a node misses.
     *
     * @param least the confirmed part, which counts for a holder of traffic
     * @param most includes every doubt, and counts for a target
     */
    public record Share(int least, int most) {
        public static final Share UNKNOWN = new Share(0, 100);

        /** Rounds outwards. */
        public static Share of(long least, long most, long total) {
            return new Share((int) (100 * least / total), (int) Math.ceilDiv(100 * most, total));
        }
    }

    /** The traffic that a fault affects. */
    public enum Scope {
        NODE,
        /** The VIPs of a segment. */
        SEGMENT,
        /** The VIPs of an address family. */
        ROUTER,
        /** The VIPs of single-primary pools. */
        LEASE,
        /** The VIPs that lead to a pool. */
        POOL,
        /** The same, if a member blocks the node's source address. */
        PATH,
        /** All VIPs, because a port of the node loses frames. */
        LINK;

        /** Returns true if the ID of such a fault is a pool's. */
        public boolean isPerPool() {
            return this == POOL || this == PATH;
        }
    }

    /**
     * The identity of a fault: nodes with faults of equal kinds are equally fit.
     *
     * @param id the segment's or pool's ID, 4 or 6 for a router, the kind of damage for a link, a listener's ID for
     *     a node that has not served its VIP, and otherwise 0
     */
    public record Kind(Fitness fitness, Scope scope, int id) implements Comparable<Kind> {
        private static final Comparator<Kind> WORST_FIRST =
                Comparator.comparing(Kind::fitness).thenComparing(Kind::scope).thenComparingInt(Kind::id);

        /** A link loses more frames than a peer's. */
        public static final Kind LINK_LOSS = new Kind(Fitness.PARTIAL, Scope.LINK, 1);

        /** A link drops full-size frames that a peer's passes. */
        public static final Kind LINK_MTU = new Kind(Fitness.PARTIAL, Scope.LINK, 2);

        public static Kind ofNode(Fitness fitness) {
            return new Kind(fitness, Scope.NODE, 0);
        }

        public static Kind ofRouter(IpFamily family) {
            return new Kind(Fitness.BLOCKED, Scope.ROUTER, family == IpFamily.IPV4 ? 4 : 6);
        }

        /**
         * Returns true if the node asks to leave service for this fault alone. Members that it cannot reach cost it only
         * their pool's VIPs. A stale pool differs: changes and handovers wait for the flows of every node in service.
         */
        public boolean leavesService() {
            return switch (scope) {
                case NODE, SEGMENT, ROUTER, LEASE, LINK -> true;
                case PATH -> false;
                case POOL -> fitness == Fitness.STALE;
            };
        }

        @Override
        public int compareTo(Kind other) {
            return WORST_FIRST.compare(this, other);
        }
    }
}
