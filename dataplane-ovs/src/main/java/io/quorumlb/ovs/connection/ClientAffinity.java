package io.quorumlb.ovs.connection;

import java.time.Duration;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A pool's client affinity: each switch records the member of every client address.
 *
 * @param timeout the time for which a silent client keeps its member at least, in whole seconds
 * @param members the members that may take the new connections of their recorded clients
 */
public record ClientAffinity(Duration timeout, SortedSet<Integer> members) {
    private static final int REFRESHES_PER_TIMEOUT = 16;
    private static final int REFRESH_SECONDS_MAX = 30;

    public ClientAffinity {
        members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
    }

    /** Returns the interval at which a node copies its active clients to the other nodes. */
    public Duration refreshInterval() {
        return Duration.ofSeconds(Math.clamp(timeout.toSeconds() / REFRESHES_PER_TIMEOUT, 1, REFRESH_SECONDS_MAX));
    }

    /**
     * Returns the time for which a switch keeps an entry after a packet or a copy. Another node learns of a packet up
     * to one interval late, and the second interval allows for a lost or delayed copy.
     */
    public Duration lifetime() {
        return timeout.plus(refreshInterval().multipliedBy(2));
    }
}
