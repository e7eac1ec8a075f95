package io.quorumlb.ovs.sourcenat.reset;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The progress of {@link Resets} with one TCP connection that the cluster has ended. */
final class Ending {
    enum End {
        CLIENT,
        MEMBER
    }

    /** The phases, in their only order. A connection that a peer has reset skips to the last. */
    enum Phase {
        /** The entries exist, and send the client's ACK to the controller. */
        RELEASING,

        /** The entries are deleted, so an ACK from either end reaches the controller. */
        DELETED,

        /** The silent ends have been probed again, without SYN. */
        REPEATED,

        /** Any packet so far may have been lost, so {@link Reminders} repeats them. The ports may have been reused. */
        REMINDING
    }

    private final NatConnection connection;

    /** The ends that have not got a reset with their own sequence number. Invariant: both while the entries exist. */
    private final Set<End> silent = EnumSet.allOf(End.class);

    /** The sequence number that each end expects, as of the latest ACK from either. */
    private final Map<End, Integer> expected = new EnumMap<>(End.class);

    private Phase phase = Phase.RELEASING;
    private long dueAt;

    /** A peer has restarted before the reminders began, so this node sends them whichever has the source address. */
    private boolean takenOver;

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

    void expect(End end, int sequence) {
        expected.put(end, sequence);
    }

    Optional<Integer> expectedBy(End end) {
        return Optional.ofNullable(expected.get(end));
    }

    /** Returns the addresses and ports of the packets that an end sends. */
    Tuple sentBy(End end) {
        return end == End.CLIENT ? connection.client().request() : connection.reply();
    }

    void takeOver() {
        takenOver = true;
    }

    boolean isTakenOver() {
        return takenOver;
    }

    void waitUntil(long time) {
        dueAt = time;
    }

    boolean isDue(long now) {
        return now - dueAt >= 0;
    }
}
