package io.quorumlb.ovs.sourcenat.copy;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.OPENED_HERE;

import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.sourcenat.peer.TableFullException;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The copies that one peer has not confirmed. One call is in flight at a time. If copies had to be dropped, the peer is
 * <em>behind</em>, and gets a listing of all connections at the pace at which it responds. The same holds if its table had no
 * room for a copy.
 */
public final class PeerQueue implements AutoCloseable {
    /** About 8 MB of heap. */
    static final int SIZE_MAX = 1 << 15;

    /** An older copy could overrule what the peer has learned since. */
    private static final long AGE_MAX = TimeUnit.SECONDS.toNanos(30);

    /** Copies that wait for longer count as missing. */
    private static final long LAG_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    /** Two seconds, in which an unconfirmed call may have reached the peer. */
    private static final int CONFIRMATION_STAMPS = 2 * 8;

    private static final long RETRY = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long SLOW_RETRY = TimeUnit.SECONDS.toNanos(2);
    private static final int QUICK_RETRIES = 20;

    /** The pause before a listing for a full table. It also lasts as long as the last listing. */
    private static final long FULL_PAUSE_MIN = TimeUnit.SECONDS.toNanos(5);

    /** The meaning of a copy for the count of missing connections. */
    private enum Kind {
        /** The first copy of a connection that this node has opened. */
        FIRST,
        /** A listed copy of an open connection that this node has opened. */
        LISTED,
        OTHER
    }

    /**
     * A queued copy.
     *
     * @param stamp the time on the clock of the stamps
     */
    private record Queued(NatCopy copy, Kind kind, long nanos, int stamp) {}

    /**
     * The phases follow each other in this order. Dropped copies lead back to the first, and rejected ones to the second. The
     * peer is behind in all but the last.
     */
    private enum Phase {
        /** Copies are dropped. Empty requests find out whether the peer responds. */
        PROBING,
        /** The peer has responded, and gets new copies. Its listing waits for its turn, its transfer or a pause. */
        RESPONDING,
        /** The peer gets the missed ends and all connections, between the new copies. */
        LISTING,
        /** The peer has every copy that is neither queued nor in flight. */
        STREAMING
    }

    private final String name;
    private final NatContext context;
    private final MissedEnds ends = new MissedEnds();

    /** A queue starts behind, because the previous controller may have had unsent copies. */
    private Phase phase = Phase.PROBING;

    /** Invariant: empty while {@link Phase#PROBING}. A failed call can take it beyond {@link #SIZE_MAX} by one request. */
    private final ArrayDeque<Queued> queue = new ArrayDeque<>();

    /** The copies of the call in flight, which are older than the queued ones; null without a call. It outlasts a phase. */
    private @Nullable List<Queued> inFlight;

    /** Invariant: present exactly while {@link Phase#LISTING}. */
    private NatTable.@Nullable Listing listing;

    private long retryAt;

    /** The consecutive failed calls. Invariant: positive exactly if {@link #failure} is present. */
    private int failures;

    private Optional<NatPeers.Failed> failure = Optional.empty();

    /** The peer has rejected a copy, and has not stored a whole listing since. Invariant: false while streaming. */
    private boolean full;

    /** The peer has rejected a copy since the start of the last listing. */
    private boolean listingIncomplete;

    /** The start of the running listing; between two listings, the earliest start of the next. */
    private long listingAt;

    /** Invariant: while {@link Phase#STREAMING}, it knows up to which stamp the peer is complete. */
    private final MissingConnections missing;

    /**
     * Creates the queue of a peer that may have nothing.
     *
     * @param connections the lasting connections that this node is known to have opened
     */
    public PeerQueue(String name, NatContext context, long connections) {
        this.name = name;
        this.context = context;
        missing = new MissingConnections(connections);
        retryAt = context.now();
        listingAt = retryAt;
    }

    private boolean isBehind() {
        return phase != Phase.STREAMING;
    }

    private void enter(Phase next) {
        assert switch (next) {
                    case PROBING -> true;
                    case RESPONDING -> phase == Phase.PROBING || full;
                    case LISTING -> phase == Phase.RESPONDING;
                    case STREAMING -> phase == Phase.LISTING;
                }
                : phase + " to " + next;
        if (listing != null && next != Phase.LISTING) {
            listing.close();
            listing = null;
        }
        phase = next;
    }

    private boolean invariantsHold() {
        assert phase != Phase.PROBING || queue.isEmpty() : this;
        assert queue.size() <= SIZE_MAX + NatPeers.REQUEST_SIZE_MAX : this;
        assert (listing != null) == (phase == Phase.LISTING) : this;
        assert (failures > 0) == failure.isPresent() : this;
        assert isBehind() || (missing.completeUntil().isPresent() && !full) : this;
        return true;
    }

    /** Returns the copies in flight and then the queued ones. */
    private Stream<Queued> unconfirmed() {
        return inFlight == null ? queue.stream() : Stream.concat(inFlight.stream(), queue.stream());
    }

    private @Nullable Queued oldestUnconfirmed() {
        return inFlight == null || inFlight.isEmpty() ? queue.peek() : inFlight.getFirst();
    }

    public void add(NatCopy copy, boolean first, boolean own) {
        if (first) {
            missing.onOpened(copy.stamp());
        } else if (own && copy.isClosed() && isBehind()) {
            missing.onClosed(copy.stamp());
        }
        enqueue(copy, first ? Kind.FIRST : Kind.OTHER);
    }

    private void enqueue(NatCopy copy, Kind kind) {
        if (queue.size() >= SIZE_MAX) {
            fallBehind();
        }
        if (phase == Phase.PROBING) {
            // The listing will contain it.
            onDropped(copy);
        } else {
            queue.add(new Queued(copy, kind, context.now(), context.stamp()));
        }
        assert invariantsHold();
    }

    /** The peer cannot have a connection that was opened well after its last confirmation. */
    private void onDropped(NatCopy copy) {
        if (copy.isClosed()
                && (missing.completeUntil().isEmpty() || !missing.mayLack(copy.stamp() - CONFIRMATION_STAMPS))) {
            ends.add(copy);
        }
    }

    /** See {@link MissedEnds#correct}. */
    public Optional<NatCopy> correct(NatCopy copy) {
        return ends.correct(copy);
    }

    /** Drops the queue. */
    private void fallBehind() {
        if (!isBehind()) {
            context.countResynchronisation();
        }
        unconfirmed().map(Queued::copy).forEach(this::onDropped);
        queue.clear();
        missing.startAttempt(context.stamp());
        enter(Phase.PROBING);
    }

    /** Starts a listing of this node's open connections, which corrects the count of a peer that stays behind. */
    public void startRecount() {
        if (isBehind()) {
            missing.startRecount(context.stamp());
        }
    }

    public void recount(int stamp) {
        missing.recount(stamp);
    }

    public void finishRecount() {
        missing.finishRecount();
    }

    /**
     * Returns the peer's state.
     *
     * @param uncopied the unprotected connections that have not reached this queue yet
     * @param young whether any connection waits for its first copy
     */
    public NatStatus.Peer status(long uncopied, boolean young) {
        Queued oldest = oldestUnconfirmed();
        boolean late = uncopied > 0 || isBehind() || (oldest != null && context.now() - oldest.nanos() > LAG_MAX);
        // The count is approximate, so only the end of a listing may take it to zero.
        long least = full || (phase == Phase.LISTING && missing.isAnyExposed()) ? 1 : 0;
        long lacking = late ? uncopied + Math.max(least, missing.count()) : 0;
        return new NatStatus.Peer(
                lacking,
                isBehind(),
                failure.map(NatPeers.Failed::reason)
                        .or(() -> Optional.of(TableFullException.REASON).filter(_ -> full)),
                young || lacking > 0 || (oldest != null && missing.count() > 0));
    }

    /** Sends what is due. Returns true if it has advanced a listing. */
    public boolean step(SourceNatRules.Peer state, boolean mayList) throws DatapathException {
        ends.expire(isBehind(), context.now());
        if (state == SourceNatRules.Peer.FAILED) {
            fallBehind();
            return false;
        }
        if (!queue.isEmpty() && context.now() - queue.getFirst().nanos() > AGE_MAX) {
            fallBehind();
        }
        boolean mayAdvance = mayList && state == SourceNatRules.Peer.LIVE;
        if (mayAdvance && phase == Phase.RESPONDING && context.now() - listingAt >= 0) {
            ends.rewind();
            missing.startAttempt(context.stamp());
            listingIncomplete = false;
            listingAt = context.now();
            listing = context.table().list(COPIED, COPIED);
            enter(Phase.LISTING);
        }
        boolean listed = mayAdvance && listing != null && advance(listing);
        if (inFlight == null && (!queue.isEmpty() || phase == Phase.PROBING) && context.now() - retryAt >= 0) {
            send();
        }
        assert invariantsHold();
        return listed;
    }

    private boolean advance(NatTable.Listing running) throws DatapathException {
        if (running.isDone() && unconfirmed().allMatch(queued -> queued.copy().fresh())) {
            if (listingIncomplete) {
                awaitRoom(context.now() - listingAt);
            } else {
                full = false;
                enter(Phase.STREAMING);
                complete(countFirst(unconfirmed()));
            }
            return false;
        }
        if (running.isDone() || queue.size() >= NatPeers.REQUEST_SIZE_MAX / 2) {
            return false;
        }
        if (ends.hasNext()) {
            ends.next().forEach(copy -> enqueue(copy, Kind.OTHER));
            return true;
        }
        List<ClientSide> batch = running.next();
        Set<Tuple> own = batch.stream()
                .filter(client -> client.is(OPENED_HERE) && client.state().isLasting())
                .map(ClientSide::request)
                .collect(Collectors.toSet());
        context.describe(batch).forEach(copy -> enqueue(copy, own.contains(copy.request()) ? Kind.LISTED : Kind.OTHER));
        return true;
    }

    /** New copies continue, because the ends and refreshes among them need no room. */
    private void awaitRoom(long lastListingTime) {
        listingAt = context.now() + Math.max(FULL_PAUSE_MIN, lastListingTime);
        enter(Phase.RESPONDING);
    }

    private void send() {
        List<Queued> batch = new ArrayList<>();
        while (batch.size() < NatPeers.REQUEST_SIZE_MAX && !queue.isEmpty()) {
            batch.add(queue.remove());
        }
        inFlight = batch;
        var request = new NatPeers.Request(batch.stream().map(Queued::copy).toList(), List.of());
        if (phase == Phase.STREAMING && queue.isEmpty()) {
            // An early step would send the few reports since this one, and so would the next: a call every few
            // milliseconds.
            context.callWithoutWakeUp(name, request, this::onResult);
        } else {
            context.call(name, request, this::onResult);
        }
    }

    private void onResult(NatPeers.Result result) {
        List<Queued> batch = Objects.requireNonNull(inFlight, "a call has exactly one result");
        inFlight = null;
        switch (result) {
            case NatPeers.Failed failed -> onFailure(batch, failed);
            case NatPeers.Done done -> onDone(batch, new HashSet<>(done.rejected()));
        }
        assert invariantsHold();
    }

    private void onFailure(List<Queued> batch, NatPeers.Failed failed) {
        failure = Optional.of(failed);
        failures++;
        retryAt = context.now() + (failures > QUICK_RETRIES ? SLOW_RETRY : RETRY);
        if (phase != Phase.PROBING) {
            batch.reversed().forEach(queue::addFirst);
        }
    }

    private void onDone(List<Queued> batch, Set<Tuple> rejected) {
        failure = Optional.empty();
        failures = 0;
        full |= !rejected.isEmpty();
        listingIncomplete |= !rejected.isEmpty();
        if (phase == Phase.PROBING) {
            enter(Phase.RESPONDING);
        } else if (phase == Phase.STREAMING && full) {
            context.countResynchronisation();
            awaitRoom(0);
        }
        context.countSent(Math.max(0, batch.size() - rejected.size()));
        if (!isBehind()) {
            complete(missing.count() - countFirst(batch.stream()));
            return;
        }
        for (Queued queued : batch) {
            if (queued.kind() != Kind.OTHER) {
                NatCopy copy = queued.copy();
                missing.onResponse(copy.stamp(), queued.kind() == Kind.LISTED, !rejected.contains(copy.request()));
            }
        }
    }

    private static long countFirst(Stream<Queued> copies) {
        return copies.filter(queued -> queued.kind() == Kind.FIRST).count();
    }

    private void complete(long unconfirmed) {
        Queued oldest = oldestUnconfirmed();
        missing.complete(oldest == null ? context.stamp() : oldest.stamp(), unconfirmed);
    }

    @Override
    public void close() {
        queue.clear();
        enter(Phase.PROBING);
    }

    @Override
    public String toString() {
        return "queue for %s: %s, %d queued, %s in flight, %s, %d failures"
                .formatted(name, phase, queue.size(), inFlight == null ? "none" : inFlight.size(), missing, failures);
    }
}
