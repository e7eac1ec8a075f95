package io.quorumlb.ovs.sourcenat;

import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;

import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.NatStatus.Unknown;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.NatSwitch;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import io.quorumlb.ovs.sourcenat.log.ConnectionLog;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.sourcenat.peer.TableFullException;
import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
import io.quorumlb.ovs.sourcenat.table.KernelNatTable;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import io.quorumlb.ovs.sourcenat.table.UserspaceNatTable;
import io.quorumlb.ovs.sourcenat.upkeep.NeighbourScan;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The controller's part of source NAT: copies lasting connections to the other nodes, stores theirs, and resets the
 * connections that the cluster ends. Forwarding never waits for it.
 *
 * <p>It has no thread and never sleeps, so it also runs in virtual time. One thread calls {@link #step}, and any thread may
 * call the other methods.
 */
public final class NatReplicator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NatReplicator.class);

    /** The delay before the next step while no listener uses source NAT, and after a failure. */
    public static final Duration IDLE_DELAY = Duration.ofSeconds(1);

    /** The kernel's events wake no thread, so that a step handles many of them. */
    private static final Duration POLL_DELAY = Duration.ofMillis(100);

    private static final Duration WAITING_DELAY = Duration.ofMillis(50);
    /** The time for which a change of the flows or a query waits for a step to end. A slow step usually waits for the switch too. */
    private static final Duration CHANGE_WAIT = Duration.ofSeconds(1);

    /** After this time without a step, the status lacks connections that are unprotected by now. */
    private static final long STALL = TimeUnit.SECONDS.toNanos(2);

    private static final Duration DELAY_MIN = Duration.ofMillis(1);

    /** The copies of all lasting connections, for a node with an empty table. For one thread. */
    public interface Transfer extends AutoCloseable {
        boolean isDone();

        /** Returns the next few hundred copies at most. */
        List<NatCopy> next() throws DatapathException;

        @Override
        void close();
    }

    private final ConntrackSockets sockets;
    private final LongSupplier nanoTime;
    private final Runnable wakeUp;
    private final NatContext context;
    private final ConnectionLog log;
    private final BlockingQueue<NeighbourScan.Move> moves = new LinkedBlockingQueue<>(NeighbourScan.PENDING_MAX);
    private final ReentrantLock lock = new ReentrantLock(true);
    private @Nullable NatScope scope;
    private @Nullable NatSession session;
    private volatile NatStatus status = NatStatus.closed(Unknown.STARTING, NatStatus.NONE.totals());
    private volatile Optional<OpenConnections> counts = Optional.empty();

    /** The time at which the last completed step has started to read the reports. */
    private volatile long steppedAt;

    /**
     * Creates a replicator that has not contacted the switch yet.
     *
     * @param sockets reach the conntrack table of the kernel datapath
     * @param nanoTime a monotonic clock
     * @param wallClock orders the connections of different nodes that have used the same ports
     * @param wakeUp makes the next step come early; called from any thread
     */
    public NatReplicator(
            NatSwitch bridge,
            ConntrackSockets sockets,
            NatPeers peers,
            ConnectionLog log,
            LongSupplier nanoTime,
            InstantSource wallClock,
            Runnable wakeUp) {
        this.sockets = sockets;
        this.log = log;
        this.nanoTime = nanoTime;
        this.wakeUp = wakeUp;
        context = new NatContext(bridge, peers, nanoTime, wallClock, wakeUp);
        bridge.onPacket(wakeUp);
        bridge.clients().onChange(pools -> endLeases(pools::contains));
    }

    /**
     * Does a bounded amount of work, and returns the delay before the next step.
     *
     * @throws DatapathException if the switch or the kernel has failed; the next step resynchronises
     */
    public Duration step(SourceNatRules rules) throws DatapathException {
        lock.lock();
        boolean failed = true;
        try {
            Duration delay = work(rules);
            failed = false;
            return delay;
        } finally {
            if (failed) {
                closeSession(Unknown.FAILED);
            }
            lock.unlock();
        }
    }

    private Duration work(SourceNatRules rules) throws DatapathException {
        boolean active = apply(rules).isActive();
        context.deliverResults();
        NatSession open = session;
        if (!active && (open == null || !open.isEnding())) {
            closeSession(Unknown.STARTING);
            moves.clear();
            while (context.bridge().poll().isPresent()) {
                // Without source NAT these packets belong to no connection.
            }
            return IDLE_DELAY;
        }
        if (open == null) {
            open = new NatSession(context, openTable(rules.intent()), moves, log);
            session = open;
        }
        long start = nanoTime.getAsLong();
        Optional<Duration> pause = open.step();
        counts = open.open();
        // A session that only repeats resets has nothing to protect, and its peers may have closed theirs.
        status = active ? open.status(totals()) : NatStatus.closed(Unknown.STARTING, totals());
        steppedAt = start;
        Duration delay = open.isWaiting() ? WAITING_DELAY : POLL_DELAY;
        return pause.filter(time -> time.compareTo(delay) < 0)
                .map(time -> time.plus(DELAY_MIN))
                .orElse(delay);
    }

    private NatScope apply(SourceNatRules rules) {
        NatScope before = scope;
        if (before != null && before.rules().isSameAs(rules)) {
            return before;
        }
        var current = new NatScope(rules);
        scope = current;
        context.use(current);
        if (before != null
                && before.rules().intent().datapath() != rules.intent().datapath()) {
            closeSession(Unknown.STARTING);
        }
        if (before != null && session != null) {
            session.onChange(before);
        }
        return current;
    }

    private NatTable openTable(SwitchIntent intent) throws DatapathException {
        return intent.datapath() == DatapathType.SYSTEM
                ? new KernelNatTable(
                        sockets,
                        intent.zones(),
                        () -> context.scope().rules().timeouts().tcp())
                : new UserspaceNatTable(
                        context.bridge(),
                        intent.zones(),
                        () -> context.scope().rules().timeouts(),
                        nanoTime);
    }

    /**
     * Handles the request of a peer, or stores a part of its {@link Transfer}. Returns the wanted connections that this
     * switch has.
     *
     * @throws TableFullException if the table had no room for some copies; it has handled the others
     * @throws DatapathException if the switch has failed, has no flows for source NAT yet, or may have a wanted
     *     connection whose report was lost
     */
    public List<NatCopy> receive(NatPeers.Request request) throws DatapathException {
        Optional<NatPeers.Done> conclusive = withSession(open -> {
            NatPeers.Done done = open.receive(request);
            return open.isConclusive(request, done.found()) ? Optional.of(done) : Optional.empty();
        });
        NatPeers.Done done = conclusive.orElseThrow(() -> new DatapathException(
                DatapathException.Outcome.UNKNOWN, "the switch has lost reports of source NAT connections"));
        if (!done.rejected().isEmpty()) {
            throw new TableFullException(done);
        }
        return done.found();
    }

    /**
     * Starts to list the lasting connections.
     *
     * @throws DatapathException if the switch has failed, or has no flows for source NAT yet
     */
    public Transfer transfer() throws DatapathException {
        return withSession(first -> new SessionTransfer(first, context.table().list(COPIED, COPIED)));
    }

    /**
     * Starts a query, which the following steps run. Cancelling the result ends it. It fails with a {@link
     * DatapathException} if the switch is not ready, too many queries run, or this one takes too long.
     */
    public CompletableFuture<ConnectionQuery.Result> query(ConnectionQuery query) throws InterruptedException {
        if (!lock.tryLock(CHANGE_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
            return CompletableFuture.failedFuture(notReady());
        }
        try {
            return withSession(open -> open.query(query));
        } catch (DatapathException failed) {
            return CompletableFuture.failedFuture(failed);
        } finally {
            lock.unlock();
            wakeUp.run();
        }
    }

    private final class SessionTransfer implements Transfer {
        private final NatSession first;
        private final NatTable.Listing listing;

        SessionTransfer(NatSession first, NatTable.Listing listing) {
            this.first = first;
            this.listing = listing;
        }

        @Override
        public boolean isDone() {
            return listing.isDone();
        }

        @Override
        public List<NatCopy> next() throws DatapathException {
            Optional<List<NatCopy>> copies = withSession(
                    open -> open.equals(first) ? Optional.of(context.describe(listing.next())) : Optional.empty());
            return copies.orElseThrow(NatReplicator::notReady);
        }

        @Override
        public void close() {
            listing.close();
        }
    }

    @FunctionalInterface
    private interface Call<T> {
        T run(NatSession open) throws DatapathException;
    }

    private <T> T withSession(Call<T> call) throws DatapathException {
        lock.lock();
        try {
            if (session == null) {
                throw notReady();
            }
            return call.run(session);
        } catch (DatapathException failed) {
            // A call before the first step is no failure of the copying.
            if (session != null) {
                closeSession(Unknown.FAILED);
            }
            throw failed;
        } finally {
            lock.unlock();
        }
    }

    private static DatapathException notReady() {
        return new DatapathException(
                DatapathException.Outcome.UNREACHABLE, "the switch is not ready for source NAT connections");
    }

    /**
     * Makes the switch learn the clients of the selected pools again, and writes those that it lacks. A failure only delays
     * that: a lease expires, and matches no other slot table.
     */
    public void endLeases(IntPredicate pools) {
        try {
            if (!lock.tryLock(CHANGE_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
                return;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return;
        }
        try {
            if (session != null) {
                session.endLeases(pools);
            }
        } catch (DatapathException | RuntimeException failed) {
            // The change of the flows must go on. The next step starts again, and reports a lasting failure.
            LOG.atLevel(failed instanceof RuntimeException ? Level.WARN : Level.DEBUG)
                    .log("event=source-nat-failed new clients with affinity are recorded late: {}", failed.toString());
            closeSession(Unknown.FAILED);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Notes that a host on a link has announced a MAC address, which may be the new one of a client or a router. Never
     * blocks, because the caller also receives the members' ARP responses.
     *
     * @param previous the host's MAC address until now, if it is known
     */
    public void onNeighbourMoved(IpAddress address, MacAddress mac, Optional<MacAddress> previous) {
        // Beyond the queue's limit, only the client's next request corrects a connection.
        var _ = moves.offer(new NeighbourScan.Move(address, mac, previous));
    }

    /** Returns the state as of the last step. Never blocks. */
    public NatStatus status() {
        boolean stalled = isStalled();
        NatStatus last = status;
        return stalled && last.unknown().isEmpty()
                ? new NatStatus(
                        last.unprotected(), Optional.of(Unknown.STALLED), last.peers(), last.counts(), last.totals())
                : last;
    }

    /**
     * Returns the open connections, which keep their identity while they are unchanged. They are empty without source NAT,
     * until the switch has been listed, and while the steps have stalled. They can be too low while the {@linkplain #status
     * status} is unknown. Never blocks.
     */
    public Optional<OpenConnections> openConnections() {
        return isStalled() ? Optional.empty() : counts;
    }

    private NatStatus.Totals totals() {
        return context.totals(log.written(), log.lost());
    }

    private boolean isStalled() {
        return nanoTime.getAsLong() - steppedAt > STALL;
    }

    private void closeSession(Unknown reason) {
        if (session != null) {
            session.close();
            session = null;
        }
        counts = Optional.empty();
        status = NatStatus.closed(reason, totals());
    }

    /** Closes the sockets. The entries stay, and the next step starts again. */
    @Override
    public void close() {
        lock.lock();
        try {
            closeSession(Unknown.STARTING);
        } finally {
            lock.unlock();
        }
    }
}
