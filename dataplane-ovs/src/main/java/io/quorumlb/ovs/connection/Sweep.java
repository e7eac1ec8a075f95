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

    /** A copy can arrive before this node applies the change that starts to track its listener. */
    private static final Duration OBSOLETE_GRACE = Duration.ofSeconds(30);

    /** No datapath keeps an entry longer after a FIN or RST. */
    private static final Duration CLOSED_TIMEOUT_MAX = Duration.ofMinutes(15);

    /** An expiry time is rounded, and a listing takes time, so a smaller difference does not indicate a packet. */
    private static final long TCP_EXPIRY_TOLERANCE_SECONDS = 5;

    private static final long UDP_EXPIRY_TOLERANCE_SECONDS = 1;

    /**
     * The actions for one batch of entries.
     *
     * @param repeat the entries to send to the peers as {@link CopyKind#RESTORE}
     * @param halfClosed the entries to send to the peers as {@link CopyKind#CLOSE}, which refreshes their closed copies
     * @param expired the entries that nothing has refreshed for too long
     * @param obsolete the entries that no flow uses
     */
    public record Decision(
            List<ConnectionEntry> repeat,
            List<ConnectionEntry> halfClosed,
            List<ConnectionEntry> expired,
            List<ConnectionEntry> obsolete) {
        public Decision {
            repeat = List.copyOf(repeat);
            halfClosed = List.copyOf(halfClosed);
            expired = List.copyOf(expired);
            obsolete = List.copyOf(obsolete);
        }
    }

    /**
     * The result of a part's sweep, which is valid once the actions are done.
     *
     * @param urgent whether the part has entries whose copies expire unless the period is at most {@link #URGENT_PERIOD}
     */
    public record Result(SweepNotes notes, EntryCounts counts, boolean urgent) {
        /** Stands for a part that has not been swept. */
        public static final Result NONE = new Result(SweepNotes.NONE, EntryCounts.NONE, false);
    }

    private final SweepRules rules;
    private final Result previous;
    private final SweepNotes notes;
    private final List<ConnectionEntry> repeat = new ArrayList<>();
    private final List<ConnectionEntry> halfClosed = new ArrayList<>();
    private final List<ConnectionEntry> expired = new ArrayList<>();
    private final List<ConnectionEntry> obsolete = new ArrayList<>();
    private final SortedMap<EntryCounts.Key, Long> counts = new TreeMap<>();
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
     */
    public Sweep(Result previous, SweepRules rules, long nowSeconds, long tcpRepeatsMax) {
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
            visit(
                            stored.entry(),
                            key,
                            now + stored.secondsLeft(),
                            previous.notes().find(key))
                    .ifPresent(notes::add);
        }
        var decision = new Decision(repeat, halfClosed, expired, obsolete);
        List.of(repeat, halfClosed, expired, obsolete).forEach(List::clear);
        return decision;
    }

    /** Returns the result after the last batch. */
    public Result finish() {
        return new Result(notes, new EntryCounts(total, counts), urgent);
    }

    /** Returns the entry's next note. */
    private Optional<Note> visit(ConnectionEntry entry, long key, long expiresAt, Optional<Note> note) {
        Relevance relevance = rules.relevance(entry);
        if (relevance == Relevance.CURRENT) {
            counts.merge(new EntryCounts.Key(entry.pool(), entry.protocol()), 1L, Long::sum);
        }
        boolean carried = relevance == Relevance.CURRENT && entry.is(ConnectionEntry.CARRIED);
        // Linux gives a restored closed entry the timeout of an open one, so that one ages like any copy.
        if (entry.is(ConnectionEntry.CLOSED) && (carried || expiresAt - now <= CLOSED_TIMEOUT_MAX.toSeconds())) {
            var fresh = new Note(key, Phase.CLOSING, 0, now, expiresAt);
            return Optional.of(carried ? refreshHalfClosed(entry, fresh, note) : fresh);
        }
        if (relevance == Relevance.OBSOLETE) {
            return Optional.of(awaitGrace(entry, new Note(key, Phase.OBSOLETE, 0, now, expiresAt), note));
        }
        if (!entry.is(ConnectionEntry.ESTABLISHED)) {
            return Optional.empty();
        }
        if (carried) {
            Optional<Note> repeated = note.filter(last -> last.phase() == Phase.REPEATED);
            int repeats = repeated.map(Note::repeats).orElse(0) + 1;
            return repeatIfDue(entry, new Note(key, Phase.REPEATED, repeats, now, expiresAt), repeated);
        }
        // Conntrack expires UDP entries in time by itself.
        return entry.protocol() == Protocol.TCP
                ? Optional.of(age(entry, new Note(key, Phase.AGEING, 0, now, expiresAt), note))
                : Optional.empty();
    }

    /** A connection that has really ended causes no copy, which could close a new one with the same ports. */
    private Note refreshHalfClosed(ConnectionEntry entry, Note fresh, Optional<Note> last) {
        Note note = last.filter(known -> known.phase() == Phase.CLOSING).orElse(fresh);
        if (!moved(note, fresh, TCP_EXPIRY_TOLERANCE_SECONDS)) {
            return note;
        }
        urgent = true;
        halfClosed.add(entry);
        return fresh;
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
                != Math.floorDiv(previous.notes().startedAt() + offset, interval);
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
