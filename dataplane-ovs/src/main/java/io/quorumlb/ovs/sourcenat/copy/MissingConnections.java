package io.quorumlb.ovs.sourcenat.copy;

import java.util.OptionalInt;

/**
 * Counts the connections that this node has opened and one peer lacks, by their stamps alone. A peer that is behind gets them
 * in <em>attempts</em>: the older ones from a listing, and the others as first copies. An attempt that follows an incomplete
 * one starts from an upper bound, because it cannot tell which connections the peer has kept.
 */
final class MissingConnections {
    /** The peer has all connections with an earlier stamp; empty if that has never been known. */
    private OptionalInt completeUntil = OptionalInt.empty();

    /** The open connections from {@link #completeUntil} on. Invariant: not negative. */
    private long exposed;

    /** The stamp that separates the attempt's listed connections from its new ones. */
    private int attemptFrom;

    /** The exposed connections that the peer has stored in this attempt. Invariant: not negative. */
    private long stored;

    /** The connections, of any age, that the peer has rejected in this attempt. */
    private long rejected;

    /** A listing counts the exposed connections up to this stamp; empty without one. */
    private OptionalInt recountUntil = OptionalInt.empty();

    private long recounted;

    MissingConnections(long exposed) {
        this.exposed = exposed;
    }

    long count() {
        assert exposed >= 0 && stored >= 0 : this;
        return Math.max(exposed - stored, rejected);
    }

    /** Returns true if the peer may lack a connection. */
    boolean isAnyExposed() {
        return exposed > 0;
    }

    OptionalInt completeUntil() {
        return completeUntil;
    }

    /** Returns true if the peer may lack a connection with this stamp. */
    boolean mayLack(int stamp) {
        return completeUntil.isEmpty() || stamp - completeUntil.getAsInt() >= 0;
    }

    void onOpened(int stamp) {
        exposed++;
        recounted += isAfterRecount(stamp) ? 1 : 0;
    }

    /** Notes the end of a connection while the peer is behind. */
    void onClosed(int stamp) {
        if (mayLack(stamp)) {
            exposed = Math.max(0, exposed - 1);
            stored = Math.max(0, stored - (stamp - attemptFrom >= 0 ? 1 : 0));
            recounted -= isAfterRecount(stamp) ? 1 : 0;
        }
    }

    void startAttempt(int stamp) {
        attemptFrom = stamp;
        stored = 0;
        rejected = 0;
    }

    /** Notes the peer's response to a first or a listed copy while it is behind. A connection that has both counts once. */
    void onResponse(int stamp, boolean listed, boolean accepted) {
        if (listed == (stamp - attemptFrom < 0)) {
            stored += accepted && mayLack(stamp) ? 1 : 0;
            rejected += accepted ? 0 : 1;
        }
    }

    /** Notes that the peer has all connections before a stamp, and lacks so many later ones. */
    void complete(int until, long unconfirmed) {
        completeUntil = OptionalInt.of(until);
        exposed = Math.max(0, unconfirmed);
        recountUntil = OptionalInt.empty();
        startAttempt(until);
    }

    /** Starts to correct the count for timeouts, and for the connections of an earlier controller. */
    void startRecount(int stamp) {
        recountUntil = OptionalInt.of(stamp);
        recounted = 0;
    }

    /** A listing may miss the connections that are stamped while it runs, so those count when they are opened. */
    private boolean isAfterRecount(int stamp) {
        return recountUntil.isPresent() && stamp - recountUntil.getAsInt() > 0;
    }

    void recount(int stamp) {
        recounted += mayLack(stamp) && !isAfterRecount(stamp) ? 1 : 0;
    }

    void finishRecount() {
        if (recountUntil.isPresent()) {
            exposed = Math.max(0, recounted);
            recountUntil = OptionalInt.empty();
        }
    }

    @Override
    public String toString() {
        return "%d exposed, %d stored, %d rejected".formatted(exposed, stored, rejected);
    }
}
