package io.quorumlb.ovs.sourcenat.reset;

import io.quorumlb.ovs.sourcenat.table.NatConnection;
import java.util.EnumSet;
import java.util.Set;

/** The progress of {@link Resets} with one TCP connection that the cluster has ended. */
final class Ending {
    enum End {
        CLIENT,
        MEMBER
    }

    /** The phases, in their only order. */
    enum Phase {
        /** The entries exist, and send the client's ACK to the controller. */
        RELEASING,

        /** The entries are deleted, so an ACK from either end reaches the controller. */
        DELETED,

        /** The silent ends have been probed again, without SYN. */
        REPEATED
    }

    private final NatConnection connection;

    /** The ends that have not got a reset with their own sequence number. Invariant: both while the entries exist. */
    private final Set<End> silent = EnumSet.allOf(End.class);

    private Phase phase = Phase.RELEASING;
    private long dueAt;

    Ending(NatConnection connection) {
        this.connection = connection;
    }

    NatConnection connection() {
        return connection;
    }

    Phase phase() {
        return phase;
    }

    void advance(Phase next) {
        assert next.compareTo(phase) > 0 : phase + " -> " + next;
        phase = next;
    }

    boolean isSilent(End end) {
        return silent.contains(end);
    }

    void onReset(End end) {
        assert phase != Phase.RELEASING : connection;
        silent.remove(end);
    }

    void waitUntil(long time) {
        dueAt = time;
    }

    boolean isDue(long now) {
        return now - dueAt >= 0;
    }
}
