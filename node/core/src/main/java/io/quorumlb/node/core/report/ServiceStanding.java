package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.Listener;
import java.util.List;

/**
 * Whether the clients of a listener are served: one rule for people, programs and metrics.
 *
 * @param listener which
 * @param state in a word
 * @param serving members that take its traffic
 * @param wanted members that are to take traffic
 * @param nodes how many nodes export its VIP over an Established BGP session and have its table in their switch
 * @param reasons why it is not simply serving, a sentence each
 * @param sinceMillis since when the same members serve it, since 1970; 0 if that is not known
 */
public record ServiceStanding(
        Listener listener, State state, int serving, int wanted, int nodes, List<String> reasons, long sinceMillis) {
    /** How its clients fare. */
    public enum State {
        SERVING,
        /** Clients are served, but a member or a node is missing. */
        DEGRADED,
        /** Nobody serves them. */
        DOWN,
        /** It never had a member, or is switched off. */
        IDLE
    }

    /** Copies the list. */
    public ServiceStanding {
        reasons = List.copyOf(reasons);
    }
}
