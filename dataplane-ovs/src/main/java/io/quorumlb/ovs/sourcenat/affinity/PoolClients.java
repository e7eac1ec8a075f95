package io.quorumlb.ovs.sourcenat.affinity;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.connection.ClientAffinity;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.affinity.ClientEntries;
import io.quorumlb.ovs.pipeline.affinity.ClientLease;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.peer.ClientCopy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Records the clients of one pool in batches, and holds the pool's {@link ClientLease} while many clients connect.
 *
 * <p>A client is <em>displaced</em> if its member does not own its slot. Only such a client needs its entry at once. The
 * others need it when their slot moves, so their entries are written once per second and before every change.
 */
final class PoolClients {
    /** The switch revalidates all its datapath flows after each batch. */
    private static final long BATCH_PERIOD = SECONDS.toNanos(1);

    /** A pool is busy if this many clients connect within the period. For fewer, learning is about as cheap. */
    private static final int BUSY_CLIENTS = 20;

    private static final long BUSY_PERIOD = SECONDS.toNanos(10);

    /** The time for which a pool stays busy, and for which handshakes that began during a lease are still recorded. */
    private static final long LINGER = SECONDS.toNanos(15);

    /** The time for which the switch learns after a change, until all nodes have installed it. */
    private static final long SETTLING = SECONDS.toNanos(2);

    /** Leaves a lookup flow enough time for two of the longest refresh intervals and a lease. */
    private static final long LOOKUP_RENEWAL = SECONDS.toNanos(ClientLease.LOOKUP_SECONDS / 4);

    private static final int SHARDS_PER_STEP = 4;
    private static final int REPORTS_MAX = ClientEntries.SHARDS * ClientEntries.SHARD_LIMIT;

    /** The source of a report that a client is active, in ascending order of precedence. */
    enum Evidence {
        /** A packet of an older connection, whose member may no longer be the client's. It only renews an entry. */
        PACKET,
        /** A connection whose report may have been lost. It also creates a missing entry. */
        LISTING,
        /** A peer's copy, which replaces the entry. */
        COPY,
        /** A new connection, which replaces the entry. */
        CONNECTION
    }

    private record Report(Evidence evidence, int member) {}

    private final NatContext context;
    private final ClientSender peers;
    private final Map<IpAddress, Report> reports = new LinkedHashMap<>();
    private final Set<IpAddress> connected = new HashSet<>();

    /** The slots in which displaced clients were seen since the last renewal of the lease. */
    private final SortedSet<Integer> displaced = new TreeSet<>();

    /** When each slot's lookup flow was written. */
    private final Map<Integer, Long> lookups = new HashMap<>();

    private ServedPool pool;
    private Optional<ClientLease> lease;
    private ClientIndex index;
    private boolean granted;
    private long countedSince;
    private long busyUntil;
    private long recordsUntil;
    private long indexedUntil;
    private long settledAt;
    private long writeAt;
    private long scannedAt;

    /** The lease needs a listing of all shards that is no older than this. */
    private long listFrom;

    /**
     * Starts without a lease. The previous controller's may still last, so clients are recorded at first.
     *
     * @param lease empty if the switch must learn the clients
     * @param peers receives this node's new and renewed entries
     */
    PoolClients(NatContext context, ServedPool pool, Optional<ClientLease> lease, ClientSender peers) {
        this.context = context;
        this.pool = pool;
        this.lease = lease;
        this.peers = peers;
        index = new ClientIndex(pool.id());
        long now = context.now();
        countedSince = now;
        busyUntil = now;
        recordsUntil = lease.isPresent() ? now + LINGER : now;
        indexedUntil = now;
        settledAt = now;
        writeAt = now;
        listFrom = now;
        scannedAt = now - 2 * interval();
    }

    /** Applies the pool's installed state. */
    void update(ServedPool installed, Optional<ClientLease> possible) {
        if (!possible.equals(lease)) {
            unsettle();
        }
        pool = installed;
        lease = possible;
    }

    /** Ends the lease. For a while the switch learns the clients, and those that are still reported are written at once. */
    void suspend() throws DatapathException {
        unsettle();
        if (granted) {
            context.bridge().clients().delete(ClientLease.cookie(pool.id()));
            granted = false;
        }
    }

    /** Forgets which slots have displaced clients. */
    void unsettle() {
        settledAt = context.now() + SETTLING;
        listFrom = settledAt;
        displaced.clear();
        lookups.clear();
    }

    /** Returns true if the switch may have left a client of this node to the controller. */
    boolean isRecording() {
        return isBusy() || isAhead(recordsUntil);
    }

    /** Notes that a client is active. */
    void report(IpAddress client, int member, Evidence evidence) {
        if (evidence == Evidence.CONNECTION) {
            count(client);
        }
        boolean wanted = switch (evidence) {
            case PACKET, CONNECTION -> isRecording();
            case LISTING -> isRecording() || lease.isPresent();
            case COPY -> true;
        };
        if (wanted && reports.size() < REPORTS_MAX) {
            indexedUntil = context.now() + LINGER;
            reports.merge(
                    client,
                    new Report(evidence, member),
                    (earlier, later) -> later.evidence().compareTo(earlier.evidence()) < 0 ? earlier : later);
        }
    }

    private void count(IpAddress client) {
        long now = context.now();
        if (now - countedSince > BUSY_PERIOD) {
            connected.clear();
            countedSince = now;
        }
        if (connected.add(client) && connected.size() == BUSY_CLIENTS) {
            if (!isBusy() && !isAhead(listFrom)) {
                // The index lacks the clients that the switch has learned meanwhile.
                listFrom = now;
            }
            busyUntil = now + LINGER;
            connected.clear();
            countedSince = now;
        }
    }

    private boolean isBusy() {
        return lease.isPresent() && isAhead(busyUntil);
    }

    /** Returns true if it is time to find the clients whose lasting connections have carried packets. */
    boolean needsScan() {
        return (isBusy() || (granted && isRecording())) && context.now() - scannedAt >= interval();
    }

    void onScanned(long startedAt) {
        scannedAt = startedAt;
    }

    /** Lists a few shards, if they are due. Returns true if it has. */
    boolean list() throws DatapathException {
        int listed = 0;
        for (; listed < SHARDS_PER_STEP && isIndexed() && needsListing(); listed++) {
            for (ClientCopy entry : index.listNext(context.bridge().clients(), context.now())) {
                var _ = noteIfDisplaced(entry.client(), entry.member());
            }
        }
        return listed > 0;
    }

    private boolean isIndexed() {
        return isBusy() || isAhead(indexedUntil) || !reports.isEmpty();
    }

    private boolean needsListing() {
        return index.listedAt().stream()
                .allMatch(at ->
                        context.now() - at >= interval() || (isBusy() && !isAhead(listFrom) && at - listFrom < 0));
    }

    /** Records the reported clients, and writes the entries and the lease if they are due. */
    void step() throws DatapathException {
        if (index.listedAt().isEmpty()) {
            return;
        }
        boolean urgent = lease.isEmpty() || isAhead(settledAt) || !isIndexed();
        for (var report : reports.entrySet()) {
            urgent |= record(report.getKey(), report.getValue());
        }
        reports.clear();
        if (urgent || !isAhead(writeAt)) {
            write();
        }
        if (!isIndexed()) {
            index = new ClientIndex(pool.id());
        }
    }

    /** Returns true if the client has become displaced. */
    private boolean record(IpAddress client, Report report) {
        ClientIndex.Entry known = index.get(client);
        int member = switch (report.evidence()) {
            case PACKET -> known.member();
            case LISTING -> known.member() == 0 ? report.member() : known.member();
            case COPY, CONNECTION -> report.member();
        };
        // A peer has skipped such a repetition already.
        boolean repeated = member == known.member()
                && report.evidence() != Evidence.COPY
                && known.recordedAt().stream().anyMatch(at -> context.now() - at < interval() / 2);
        if (repeated || !keepsClients(member) || !index.put(client, member, context.now())) {
            return false;
        }
        if (report.evidence() == Evidence.CONNECTION) {
            peers.addNew(new ClientCopy(pool.id(), client, member));
        } else if (report.evidence() != Evidence.COPY) {
            peers.addRenewed(new ClientCopy(pool.id(), client, member));
        }
        return noteIfDisplaced(client, member) && member != known.member();
    }

    /** Returns true if the member may take the new connections of its clients. */
    boolean keepsClients(int member) {
        return affinity().members().contains(member);
    }

    private boolean noteIfDisplaced(IpAddress client, int member) {
        Optional<Integer> slot = lease.map(current -> current.slot(client))
                .filter(found -> pool.table().owner(found) != member && keepsClients(member));
        slot.ifPresent(displaced::add);
        return slot.isPresent();
    }

    private void write() throws DatapathException {
        long now = context.now();
        List<Flow> flows = new ArrayList<>();
        index.takeUnwritten().forEach((client, member) -> {
            if (keepsClients(member)) {
                flows.add(ClientEntries.flow(pool.id(), client, member, affinity()));
            }
        });
        boolean renews = mayLease();
        // A lease that is not renewed still lasts for a moment.
        if (lease.isPresent() && (renews || (granted && isRecording() && !isAhead(settledAt)))) {
            lookups.values().removeIf(at -> now - at >= LOOKUP_RENEWAL);
            for (int slot : displaced) {
                if (lookups.putIfAbsent(slot, now) == null) {
                    flows.add(lease.get().lookupFlow(slot));
                }
            }
            displaced.clear();
        }
        if (renews) {
            flows.add(lease.orElseThrow().flow());
            granted = true;
            recordsUntil = now + LINGER;
        }
        context.bridge().clients().add(flows);
        writeAt = now + BATCH_PERIOD;
    }

    /** A controller that falls behind with its listings leaves the clients to the switch. */
    private boolean mayLease() {
        long oldest = context.now() - interval() * 3 / 2 - BATCH_PERIOD;
        return isBusy()
                && scannedAt - oldest >= 0
                && index.listedAt().stream().anyMatch(at -> at - listFrom >= 0 && at - oldest >= 0);
    }

    private ClientAffinity affinity() {
        return pool.affinity().orElseThrow();
    }

    private long interval() {
        return affinity().refreshInterval().toNanos();
    }

    private boolean isAhead(long time) {
        return time - context.now() > 0;
    }
}
