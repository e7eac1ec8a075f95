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

    private final String name;
    private final NatContext context;
    private final ArrayDeque<Queued> queue = new ArrayDeque<>();
    private final MissedEnds ends = new MissedEnds();
    private List<Queued> sent = List.of();
    private boolean calling;

    /** The previous controller may have had unsent copies. */
    private boolean behind = true;

    private boolean responding;
    private NatTable.@Nullable Listing push;
    private long retryAt;
    private int failures;
    private Optional<NatPeers.Failed> failure = Optional.empty();

    /** The peer has all of this node's connections with an earlier stamp; empty if that has never been known. */
    private OptionalInt completeUntil = OptionalInt.empty();

    private long missing;

    public PeerQueue(String name, NatContext context) {
        this.name = name;
        this.context = context;
        retryAt = context.now();
    }

    public void add(NatCopy copy, boolean first, boolean own) {
        if (first) {
            missing++;
        } else if (own && copy.isClosed() && behind && lacks(copy.stamp())) {
            missing = Math.max(0, missing - 1);
        }
        if (queue.size() >= SIZE_MAX) {
            fallBehind();
        }
        // The listing will contain it.
        if (!behind || responding) {
            queue.add(new Queued(copy, first, context.now(), context.stamp()));
        } else {
            onDropped(copy);
        }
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
    void fallBehind() {
        if (!behind) {
            context.countResynchronisation();
        }
        behind = true;
        responding = false;
        Stream.concat(sent.stream(), queue.stream()).map(Queued::copy).forEach(this::onDropped);
        queue.clear();
        close();
    }

    /** Returns true if the peer may lack a connection of this node with this stamp. */
    public boolean lacks(int stamp) {
        return completeUntil.isEmpty() || stamp - completeUntil.getAsInt() >= 0;
    }

    /** Corrects the number of missing connections from a listing. */
    public void recount(long count) {
        if (behind) {
            missing = count;
        }
    }

    public NatStatus.Peer status() {
        Queued oldest = sent.isEmpty() ? queue.peek() : sent.getFirst();
        boolean late = behind || (oldest != null && context.now() - oldest.nanos() > LAG_MAX);
        return new NatStatus.Peer(late ? missing : 0, behind, failure.map(NatPeers.Failed::reason));
    }

    /** Sends what is due. Returns true if it has advanced a listing. */
    public boolean step(SourceNatRules.Peer state, boolean mayList) throws DatapathException {
        ends.expire(behind, context.now());
        if (state == SourceNatRules.Peer.FAILED) {
            fallBehind();
            return false;
        }
        if (!queue.isEmpty() && context.now() - queue.getFirst().nanos() > AGE_MAX) {
            fallBehind();
        }
        boolean listed = mayList && behind && responding && state == SourceNatRules.Peer.LIVE && advancePush();
        // An empty request finds out whether a peer that is behind responds again.
        if (!calling && (!queue.isEmpty() || (behind && !responding)) && context.now() - retryAt >= 0) {
            send();
        }
        return listed;
    }

    private boolean advancePush() throws DatapathException {
        if (push == null) {
            ends.rewind();
        }
        NatTable.Listing listing = push == null ? context.table().list(COPIED, COPIED) : push;
        push = listing;
        if (listing.isDone()
                && queue.stream().allMatch(queued -> queued.copy().fresh())
                && sent.stream().allMatch(queued -> queued.copy().fresh())) {
            behind = false;
            close();
            missing = Stream.concat(sent.stream(), queue.stream())
                    .filter(Queued::first)
                    .count();
            noteProgress();
            return false;
        }
        if (listing.isDone() || queue.size() >= NatPeers.REQUEST_SIZE_MAX / 2) {
            return false;
        }
        (ends.hasNext() ? ends.next() : context.describe(listing.next())).forEach(copy -> add(copy, false, false));
        return true;
    }

    private void send() {
        List<Queued> batch = new ArrayList<>();
        while (batch.size() < NatPeers.REQUEST_SIZE_MAX && !queue.isEmpty()) {
            batch.add(queue.remove());
        }
        sent = batch;
        calling = true;
        context.call(name, new NatPeers.Request(batch.stream().map(Queued::copy).toList(), List.of()), this::onResult);
    }

    private void onResult(NatPeers.Result result) {
        List<Queued> batch = sent;
        sent = List.of();
        calling = false;
        if (result instanceof NatPeers.Failed failed) {
            failure = Optional.of(failed);
            failures++;
            retryAt = context.now() + (failures > QUICK_RETRIES ? SLOW_RETRY : RETRY);
            if (responding) {
                batch.reversed().forEach(queue::addFirst);
            }
            return;
        }
        failure = Optional.empty();
        failures = 0;
        responding = true;
        context.countSent(batch.size());
        missing = Math.max(0, missing - batch.stream().filter(Queued::first).count());
        noteProgress();
    }

    private void noteProgress() {
        if (!behind) {
            Queued oldest = sent.isEmpty() ? queue.peek() : sent.getFirst();
            completeUntil = OptionalInt.of(oldest == null ? context.stamp() : oldest.stamp());
        }
    }

    @Override
    public void close() {
        if (push != null) {
            push.close();
            push = null;
        }
    }
}
