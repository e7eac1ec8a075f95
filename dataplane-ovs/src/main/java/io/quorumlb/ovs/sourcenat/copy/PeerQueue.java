package io.quorumlb.ovs.sourcenat.copy;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;

import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The copies that one peer has not confirmed. One call is in flight at a time. If copies had to be dropped, the peer is
 * <em>behind</em>, and gets a listing of all connections at the pace at which it responds.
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

    /**
     * A queued copy.
     *
     * @param first whether it is the first one of a connection that this node has opened
     * @param stamp the time on the clock of the stamps
     */
    private record Queued(NatCopy copy, boolean first, long nanos, int stamp) {}

    /** The phases follow each other in this order, and each can return to the first. The peer is behind in all but the last. */
    private enum Phase {
        /** Copies are dropped. Empty requests find out whether the peer responds. */
        PROBING,
        /** The peer has responded, and gets new copies. Its listing waits for its turn, or for the end of its transfer. */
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

    /**
     * The peer has all of this node's connections with an earlier stamp; empty if that has never been known. Invariant:
     * present while {@link Phase#STREAMING}.
     */
    private OptionalInt completeUntil = OptionalInt.empty();

    /** The connections of this node that the peer has not confirmed. Invariant: not negative. */
    private long missing;

    public PeerQueue(String name, NatContext context) {
        this.name = name;
        this.context = context;
        retryAt = context.now();
    }

    private boolean isBehind() {
        return phase != Phase.STREAMING;
    }

    private void enter(Phase next) {
        assert next == Phase.PROBING
                        || next
                                == switch (phase) {
                                    case PROBING -> Phase.RESPONDING;
                                    case RESPONDING -> Phase.LISTING;
                                    case LISTING, STREAMING -> Phase.STREAMING;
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
        assert isBehind() || completeUntil.isPresent() : this;
        assert missing >= 0 : this;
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
            missing++;
        } else if (own && copy.isClosed() && isBehind() && lacks(copy.stamp())) {
            missing = Math.max(0, missing - 1);
        }
        if (queue.size() >= SIZE_MAX) {
            fallBehind();
        }
        if (phase == Phase.PROBING) {
            // The listing will contain it.
            onDropped(copy);
        } else {
            queue.add(new Queued(copy, first, context.now(), context.stamp()));
        }
        assert invariantsHold();
    }

    /** The peer cannot have a connection that was opened well after its last confirmation. */
    private void onDropped(NatCopy copy) {
        if (copy.isClosed() && (completeUntil.isEmpty() || !lacks(copy.stamp() - CONFIRMATION_STAMPS))) {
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
        enter(Phase.PROBING);
    }

    /** Returns true if the peer may lack a connection of this node with this stamp. */
    public boolean lacks(int stamp) {
        return completeUntil.isEmpty() || stamp - completeUntil.getAsInt() >= 0;
    }

    /** Corrects the number of missing connections from a listing. */
    public void recount(long count) {
        if (isBehind()) {
            missing = count;
        }
    }

    public NatStatus.Peer status() {
        Queued oldest = oldestUnconfirmed();
        boolean late = isBehind() || (oldest != null && context.now() - oldest.nanos() > LAG_MAX);
        return new NatStatus.Peer(late ? missing : 0, isBehind(), failure.map(NatPeers.Failed::reason));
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
        if (mayAdvance && phase == Phase.RESPONDING) {
            ends.rewind();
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
            enter(Phase.STREAMING);
            missing = unconfirmed().filter(Queued::first).count();
            noteProgress();
            return false;
        }
        if (running.isDone() || queue.size() >= NatPeers.REQUEST_SIZE_MAX / 2) {
            return false;
        }
        (ends.hasNext() ? ends.next() : context.describe(running.next())).forEach(copy -> add(copy, false, false));
        return true;
    }

    private void send() {
        List<Queued> batch = new ArrayList<>();
        while (batch.size() < NatPeers.REQUEST_SIZE_MAX && !queue.isEmpty()) {
            batch.add(queue.remove());
        }
        inFlight = batch;
        context.call(name, new NatPeers.Request(batch.stream().map(Queued::copy).toList(), List.of()), this::onResult);
    }

    private void onResult(NatPeers.Result result) {
        List<Queued> batch = Objects.requireNonNull(inFlight, "a call has exactly one result");
        inFlight = null;
        if (result instanceof NatPeers.Failed failed) {
            failure = Optional.of(failed);
            failures++;
            retryAt = context.now() + (failures > QUICK_RETRIES ? SLOW_RETRY : RETRY);
            if (phase != Phase.PROBING) {
                batch.reversed().forEach(queue::addFirst);
            }
        } else {
            failure = Optional.empty();
            failures = 0;
            if (phase == Phase.PROBING) {
                enter(Phase.RESPONDING);
            }
            context.countSent(batch.size());
            missing = Math.max(0, missing - batch.stream().filter(Queued::first).count());
            noteProgress();
        }
        assert invariantsHold();
    }

    private void noteProgress() {
        if (!isBehind()) {
            Queued oldest = oldestUnconfirmed();
            completeUntil = OptionalInt.of(oldest == null ? context.stamp() : oldest.stamp());
        }
    }

    @Override
    public void close() {
        queue.clear();
        enter(Phase.PROBING);
    }

    @Override
    public String toString() {
        return "queue for %s: %s, %d queued, %s in flight, %d missing, %d failures"
                .formatted(name, phase, queue.size(), inFlight == null ? "none" : inFlight.size(), missing, failures);
    }
}
