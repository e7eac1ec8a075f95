package io.quorumlb.ovs.connection;

import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.SweepNotes.Note;
import io.quorumlb.ovs.connection.SweepNotes.Phase;
import io.quorumlb.ovs.connection.SweepRules.Relevance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides which entries of one part of the connection table are repeated to the peers, and which are deleted. It
 * takes the entries in batches, and its memory does not grow with the part.
 *
 * <p>An entry that has disappeared causes no copy. A switch restart or a flush looks the same as the end of a
 * connection, and the peers' copies are then all that is left. If a closing copy is lost, the peer's entry ages out.
 */
public final class Sweep {
    /** The longest time for which a TCP connection can be active without a peer's copy being refreshed. */
    public static final Duration TCP_REFRESH = Duration.ofHours(1);

    /** The same for a UDP flow. Conntrack must keep UDP entries this much longer than the pool's idle timeout. */
    public static final Duration UDP_REFRESH = Duration.ofSeconds(30);

    /** The longest period of the sweep that keeps the copies of UDP flows and half-closed connections alive. */
    public static final Duration URGENT_PERIOD = UDP_REFRESH.dividedBy(2);

    /**
     * The intervals after the first, second and any later repeat of a TCP entry. The early ones outlast an outage of the
     * link, or a closed entry with the same ports. The last leaves time for one repeat to get lost.
     */
    private static final List<Duration> TCP_INTERVALS =
            List.of(Duration.ofMinutes(1), Duration.ofMinutes(5), Duration.ofMinutes(25));

    /** The number of passes in which the client of a lost member is probed. */
    private static final int PROBES_MAX = 3;

    /** A copy can arrive before this node applies the change that starts to track its listener. */
    private static final Duration OBSOLETE_GRACE = Duration.ofSeconds(30);

    /** The number of half-closed connections that a table holds, unless their clients are seen to be active. */
    public static final int HELD_MAX = 1 << 17;

    /** A held entry gives way to newer ones after this silence, if {@link #HELD_MAX} is reached. */
    private static final Duration HOLD_MIN = Duration.ofMinutes(15);

    /** A peer's held entry can be one pass older than the client's last packet. */
    private static final Duration HOLD_MARGIN = Duration.ofMinutes(5);

    /** The longest timeout of an entry whose FIN this switch has seen in both directions. */
    private static final Duration CLOSED_TIMEOUT = Duration.ofMinutes(2);
    /** No datapath keeps a closed entry longer, unless it is held or restored. */
    private static final Duration CLOSED_TIMEOUT_MAX = Duration.ofMinutes(15);

    /** An expiry time is rounded, and a listing takes time, so a smaller difference does not indicate a packet. */
    private static final long TCP_EXPIRY_TOLERANCE_SECONDS = 5;

    private static final long UDP_EXPIRY_TOLERANCE_SECONDS = 1;

    /**
     * The actions for one batch of entries.
     *
     * @param repeat the entries to send to the peers as {@link CopyKind#RESTORE}
     * @param halfClosed the entries to send to the peers as {@link CopyKind#RESTORE_CLOSED}
     * @param hold the entries to write as {@link CopyKind#HOLD}
     * @param release the held entries to write as {@link CopyKind#FINISH}
     * @param probe the entries whose clients must send a packet, so that their connections are reset
     * @param expired the entries that nothing has refreshed for too long
     * @param obsolete the entries that no flow uses
     */
    public record Decision(
            List<ConnectionEntry> repeat,
            List<ConnectionEntry> halfClosed,
            List<ConnectionEntry> hold,
            List<ConnectionEntry> release,
            List<ConnectionEntry> probe,
            List<ConnectionEntry> expired,
            List<ConnectionEntry> obsolete) {
        public Decision {
            repeat = List.copyOf(repeat);
            halfClosed = List.copyOf(halfClosed);
            hold = List.copyOf(hold);
            release = List.copyOf(release);
            probe = List.copyOf(probe);
            expired = List.copyOf(expired);
            obsolete = List.copyOf(obsolete);
        }
    }

    /** The result of a part's sweep, which is valid once the actions are done. */
    public static final class Result {
        /** Stands for a part that has not been swept. */
        public static final Result NONE = new Result(SweepNotes.NONE, EntryCounts.NONE, false, 0);

        private final SweepNotes notes;
        private final EntryCounts counts;
        private final boolean urgent;
        private final int held;

        private Result(SweepNotes notes, EntryCounts counts, boolean urgent, int held) {
            this.notes = notes;
            this.counts = counts;
            this.urgent = urgent;
            this.held = held;
        }

        public EntryCounts counts() {
            return counts;
        }

        /** Returns true if entries expire too early, here or at a peer, with a period above {@link #URGENT_PERIOD}. */
        public boolean urgent() {
            return urgent;
        }
    }

    private final SweepRules rules;
    private final Result previous;
    private final SweepNotes notes;
    private final List<ConnectionEntry> repeat = new ArrayList<>();
    private final List<ConnectionEntry> halfClosed = new ArrayList<>();
    private final List<ConnectionEntry> hold = new ArrayList<>();
    private final List<ConnectionEntry> release = new ArrayList<>();
    private final List<ConnectionEntry> probe = new ArrayList<>();
    private final List<ConnectionEntry> expired = new ArrayList<>();
    private final List<ConnectionEntry> obsolete = new ArrayList<>();
    private final SortedMap<EntryCounts.Key, Long> counts = new TreeMap<>();
    private final int heldMax;
    private int stillHeld;
    private int newlyHeld;
    private long now;
    private long total;
    private long tcpRepeatsLeft;
    private boolean urgent;

    /**
     * Starts the sweep of a part.
     *
     * @param previous the result of the part's last sweep
     * @param nowSeconds the time on a monotonic clock
     * @param tcpRepeatsMax further TCP entries wait for the next sweep, so that they do not delay those of UDP
     * @param heldMax the part's share of {@link #HELD_MAX}
     */
    public Sweep(Result previous, SweepRules rules, long nowSeconds, long tcpRepeatsMax, int heldMax) {
        this.heldMax = heldMax;
        this.previous = previous;
        this.rules = rules;
        this.notes = new SweepNotes(nowSeconds);
        this.tcpRepeatsLeft = tcpRepeatsMax;
    }

    /**
     * Returns the actions for the next entries of the part.
     *
     * @param nowSeconds the time at which they were listed
     */
    public Decision decide(List<StoredEntry> batch, long nowSeconds) {
        now = nowSeconds;
        total += batch.size();
        for (StoredEntry stored : batch) {
            long key = SweepNotes.key(stored.entry());
            probeIfLost(stored.entry(), ~key);
            visit(stored.entry(), key, now + stored.secondsLeft(), previous.notes.find(key))
                    .ifPresent(notes::add);
        }
        var decision = new Decision(repeat, halfClosed, hold, release, probe, expired, obsolete);
        List.of(repeat, halfClosed, hold, release, probe, expired, obsolete).forEach(List::clear);
        return decision;
    }

    /** Returns the result after the last batch. */
    public Result finish() {
        return new Result(notes, new EntryCounts(total, counts), urgent, stillHeld + newlyHeld);
    }

    /** Every node probes, because the node that has carried an idle connection may be gone. */
    private void probeIfLost(ConnectionEntry entry, long key) {
        boolean open = entry.is(ConnectionEntry.ESTABLISHED)
                && !entry.hasEnded()
                && (!entry.is(ConnectionEntry.CLOSED) || entry.is(ConnectionEntry.HELD));
        if (entry.protocol() == Protocol.TCP && open && !notes.isFull() && rules.needsReset(entry)) {
            int probes = previous.notes.find(key).map(Note::repeats).orElse(0);
            if (probes < PROBES_MAX) {
                probe.add(entry);
            }
            notes.add(new Note(key, Phase.PROBED, probes + 1, now, now));
        }
    }

    /** Returns the entry's next note. */
    private Optional<Note> visit(ConnectionEntry entry, long key, long expiresAt, Optional<Note> note) {
        Relevance relevance = rules.relevance(entry);
        if (relevance == Relevance.CURRENT) {
            counts.merge(new EntryCounts.Key(entry.pool(), entry.protocol()), 1L, Long::sum);
        }
        boolean current = relevance == Relevance.CURRENT;
        boolean closed = entry.is(ConnectionEntry.CLOSED);
        boolean expiresSoon = expiresAt - now <= CLOSED_TIMEOUT_MAX.toSeconds();
        if (current && entry.protocol() == Protocol.TCP && entry.is(ConnectionEntry.ESTABLISHED)) {
            // Where connections close, the next one may be half-closed.
            urgent |= closed && expiresSoon && hasRoomToHold();
            if (closed && !entry.hasEnded()) {
                return Optional.of(keepHalfClosed(entry, new Note(key, Phase.CLOSING, 0, now, expiresAt), note));
            }
            // Linux takes a retransmitted FIN of the member for the client's.
            if (!closed && entry.is(ConnectionEntry.FINISHED) && expiresSoon) {
                hold.add(entry);
            }
        }
        if (relevance == Relevance.OBSOLETE && !(closed && expiresAt - now <= CLOSED_TIMEOUT.toSeconds())) {
            return Optional.of(awaitGrace(entry, new Note(key, Phase.OBSOLETE, 0, now, expiresAt), note));
        }
        if ((closed && expiresSoon) || !entry.is(ConnectionEntry.ESTABLISHED)) {
            return Optional.empty();
        }
        if (current && !closed && entry.is(ConnectionEntry.CARRIED)) {
            Optional<Note> repeated = note.filter(last -> last.phase() == Phase.REPEATED);
            int repeats = repeated.map(Note::repeats).orElse(0) + 1;
            return repeatIfDue(entry, new Note(key, Phase.REPEATED, repeats, now, expiresAt), repeated);
        }
        // Conntrack expires UDP entries in time by itself.
        return entry.protocol() == Protocol.TCP
                ? Optional.of(age(entry, new Note(key, Phase.AGEING, 0, now, expiresAt), note))
                : Optional.empty();
    }

    /** Keeps the entry of a connection that the client has closed, and the member perhaps not. */
    private Note keepHalfClosed(ConnectionEntry entry, Note fresh, Optional<Note> last) {
        Optional<Note> known = last.filter(note -> note.phase() == Phase.CLOSING || note.phase() == Phase.HELD);
        boolean active = known.filter(note -> moved(note, fresh, TCP_EXPIRY_TOLERANCE_SECONDS))
                .isPresent();
        if (active && entry.is(ConnectionEntry.CARRIED)) {
            urgent = true;
            halfClosed.add(entry);
        }
        Note note = active ? fresh : known.orElse(fresh);
        if (fresh.expiresAt() - now <= CLOSED_TIMEOUT_MAX.toSeconds()) {
            if (!active && !hasRoomToHold()) {
                return note;
            }
            newlyHeld++;
            hold.add(entry);
            return fresh.in(Phase.HOLDING);
        }
        boolean idle = older(note, rules.tcpIdleTimeout(entry.pool()).plus(HOLD_MARGIN));
        if (!entry.is(ConnectionEntry.HELD)) {
            // Linux gives a restored closed entry the timeout of an open one.
            if (idle) {
                expired.add(entry);
            }
            return note;
        }
        if (idle || (previous.held >= heldMax && older(note, HOLD_MIN))) {
            release.add(entry);
        } else {
            stillHeld++;
        }
        return note.in(Phase.HELD);
    }

    private boolean hasRoomToHold() {
        return Math.max(previous.held, stillHeld) + newlyHeld < heldMax;
    }

    private Note awaitGrace(ConnectionEntry entry, Note fresh, Optional<Note> last) {
        Note note = last.filter(known -> known.phase() == Phase.OBSOLETE).orElse(fresh);
        if (older(note, OBSOLETE_GRACE)) {
            obsolete.add(entry);
        }
        return note;
    }

    private Optional<Note> repeatIfDue(ConnectionEntry entry, Note fresh, Optional<Note> last) {
        if (entry.protocol() == Protocol.UDP) {
            urgent = true;
            // A copy that was sent after the flow's last packet already outlives the idle timeout.
            if (last.isPresent()
                    && !(older(last.get(), URGENT_PERIOD) && moved(last.get(), fresh, UDP_EXPIRY_TOLERANCE_SECONDS))) {
                return last;
            }
        } else {
            boolean due = last.map(note ->
                            older(note, TCP_INTERVALS.get(Math.min(note.repeats(), TCP_INTERVALS.size()) - 1)))
                    .orElseGet(() -> !notes.isFull() || isTurnOf(fresh.key()));
            if (!due || tcpRepeatsLeft == 0) {
                return last;
            }
            tcpRepeatsLeft--;
        }
        repeat.add(entry);
        return Optional.of(fresh);
    }

    /** Spreads the entries that get no note evenly over the longest interval. */
    private boolean isTurnOf(long key) {
        long interval = TCP_INTERVALS.getLast().toSeconds();
        long offset = Math.floorMod(key, interval);
        return Math.floorDiv(notes.startedAt() + offset, interval)
                != Math.floorDiv(previous.notes.startedAt() + offset, interval);
    }

    private Note age(ConnectionEntry entry, Note fresh, Optional<Note> last) {
        Note note = last.filter(
                        known -> known.phase() == Phase.AGEING && !moved(known, fresh, TCP_EXPIRY_TOLERANCE_SECONDS))
                .orElse(fresh);
        if (older(note, TCP_REFRESH)
                && older(note, rules.tcpIdleTimeout(entry.pool()).plus(TCP_REFRESH))) {
            expired.add(entry);
        }
        return note;
    }

    private boolean older(Note note, Duration age) {
        return now - note.since() >= age.toSeconds();
    }

    /** Returns true if a packet or a copy has reset the entry's timeout between two notes. */
    private static boolean moved(Note last, Note fresh, long toleranceSeconds) {
        return Math.abs(fresh.expiresAt() - last.expiresAt()) > toleranceSeconds;
    }
}
