package io.quorumlb.ovs.sourcenat;

import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.sourcenat.RetryFlows;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows;
import io.quorumlb.ovs.sourcenat.affinity.ActivityScan;
import io.quorumlb.ovs.sourcenat.affinity.ClientRecorder;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.context.NatScope;
import io.quorumlb.ovs.sourcenat.context.Scan;
import io.quorumlb.ovs.sourcenat.copy.Announcer;
import io.quorumlb.ovs.sourcenat.copy.CopyStore;
import io.quorumlb.ovs.sourcenat.copy.PeerQueue;
import io.quorumlb.ovs.sourcenat.copy.ReusedSourcePorts;
import io.quorumlb.ovs.sourcenat.count.ConnectionCounts;
import io.quorumlb.ovs.sourcenat.count.CountingTable;
import io.quorumlb.ovs.sourcenat.log.ConnectionLog;
import io.quorumlb.ovs.sourcenat.log.ConnectionRecorder;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.sourcenat.probe.SocketProbes;
import io.quorumlb.ovs.sourcenat.query.ConnectionQueries;
import io.quorumlb.ovs.sourcenat.query.ConnectionQuery;
import io.quorumlb.ovs.sourcenat.reset.EvictionScan;
import io.quorumlb.ovs.sourcenat.reset.RejectedAcks;
import io.quorumlb.ovs.sourcenat.reset.ResetScan;
import io.quorumlb.ovs.sourcenat.reset.Resets;
import io.quorumlb.ovs.sourcenat.reset.UnknownPackets;
import io.quorumlb.ovs.sourcenat.retry.HandshakeRetries;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatConnection;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import io.quorumlb.ovs.sourcenat.table.ReportedPacket;
import io.quorumlb.ovs.sourcenat.upkeep.BacklogScan;
import io.quorumlb.ovs.sourcenat.upkeep.NeighbourScan;
import io.quorumlb.ovs.sourcenat.upkeep.RecoveryScan;
import io.quorumlb.ovs.sourcenat.upkeep.RefreshScan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tasks that work on one open table. After a failure they all start again, as after a restart of the controller. */
final class NatSession implements AutoCloseable {
    private static final int PACKETS_PER_STEP = 2048;

    private final NatContext context;
    private final NatTable table;
    private final SortedMap<String, PeerQueue> peers = new TreeMap<>();
    private final Announcer announcer;
    private final SocketProbes probes;
    private final Resets resets;
    private final UnknownPackets unknown;
    private final HandshakeRetries retries;
    private final BacklogScan backlog;
    private final RecoveryScan recovery;
    private final RefreshScan refresh;
    private final EvictionScan evictions;
    private final NeighbourScan neighbours;
    private final ClientRecorder clients;
    private final ActivityScan activity;
    private final ResetScan operatorResets;
    private final ConnectionCounts counts;
    private final ConnectionQueries queries;
    private final ConnectionRecorder recorder;

    /** The listings pause for as long as they have worked. */
    private long listAt;

    /** The time since which each read has left packet-ins queued; empty if the last one has left none. */
    private OptionalLong unreadSince = OptionalLong.empty();

    NatSession(NatContext context, NatTable opened, BlockingQueue<NeighbourScan.Move> moves, ConnectionLog log) {
        this.context = context;
        counts = new ConnectionCounts(context);
        announcer = new Announcer(context, this::sendToAll);
        probes = new SocketProbes(context, announcer, this::sendToAll, counts);
        recorder = new ConnectionRecorder(context, opened, log);
        table = new CountingTable(opened, counts, recorder, probes::onCreated);
        context.use(table);
        resets = new Resets(context, this::sendToAll);
        unknown = new UnknownPackets(context, resets);
        retries = new HandshakeRetries(context, recorder);
        clients = new ClientRecorder(context);
        activity = new ActivityScan(context, clients, announcer);
        backlog = new BacklogScan(context, announcer);
        recovery = new RecoveryScan(context, announcer, this::onRecovered);
        refresh = new RefreshScan(context, announcer, peers, counts, recorder);
        operatorResets = new ResetScan(context, resets);
        queries = new ConnectionQueries(context, announcer);
        evictions = new EvictionScan(context, resets);
        neighbours = new NeighbourScan(context, moves);
        listAt = context.now();
        updatePeers();
    }

    /** Applies new rules, which the context has already. */
    void onChange(NatScope before) {
        evictions.onChange(before);
        operatorResets.onChange(before);
        counts.onChange();
        recorder.onChange(before);
        clients.onChange();
        retries.onChange();
        updatePeers();
    }

    private void updatePeers() {
        SortedMap<String, SourceNatRules.Peer> current = context.scope().rules().peers();
        current.keySet()
                .forEach(name -> peers.computeIfAbsent(name, _ -> new PeerQueue(name, context, ownConnections())));
        for (String name : List.copyOf(peers.keySet())) {
            if (!current.containsKey(name)) {
                Objects.requireNonNull(peers.remove(name)).close();
            }
        }
    }

    /** Returns an estimate of the lasting connections that this node has opened, until the next {@link RefreshScan}. */
    private long ownConnections() {
        long attributed = open().stream()
                .flatMap(open -> open.counts().values().stream())
                .mapToLong(OpenConnections.Count::ownLasting)
                .sum();
        return Math.max(attributed, refresh.own());
    }

    private void sendToAll(NatCopy copy, boolean first, boolean own) {
        refresh.onCopy(copy);
        probes.onCopy(copy);
        operatorResets.onReported(copy);
        for (PeerQueue peer : peers.values()) {
            peer.add(copy, first, own);
        }
    }

    /** Returns true while connections that a change has ended are being reset. */
    boolean isEnding() {
        return !evictions.isIdle() || !resets.isIdle() || resets.repeatsSoon();
    }

    /** Returns true if something waits for a time. */
    boolean isWaiting() {
        return !evictions.isIdle() || !resets.isIdle() || announcer.waiting() > 0 || !unknown.isIdle();
    }

    /** Does a bounded amount of work. Returns the pause before more, if there is more. */
    Optional<Duration> step() throws DatapathException {
        boolean more = readReports();
        Optional<Duration> untilTrial = retries.step();
        long copyingFrom = context.now();
        if (announcer.step()) {
            more = true;
            backlog.hurry(context.now() - copyingFrom);
        }
        unknown.step();
        probes.step();
        long start = context.now();
        boolean mayList = start - listAt >= 0;
        boolean listed = false;
        for (Scan scan : mayList ? scans() : List.<Scan>of()) {
            listed |= scan.step();
        }
        listed |= mayList && clients.list();
        listed |= mayList && queries.step();
        clients.step();
        operatorResets.endReported();
        resets.step();
        for (var peer : peers.entrySet()) {
            listed |= peer.getValue()
                    .step(Objects.requireNonNull(context.scope().rules().peers().get(peer.getKey())), mayList);
        }
        more |= recorder.step();
        if (listed) {
            listAt = 2 * context.now() - start;
        }
        if (more) {
            return Optional.of(Duration.ZERO);
        }
        Optional<Duration> untilListing = listed || !mayList
                ? Optional.of(Duration.ofNanos(Math.max(0, listAt - context.now())))
                : Optional.empty();
        return Stream.concat(untilListing.stream(), untilTrial.stream()).min(Duration::compareTo);
    }

    private List<Scan> scans() {
        return List.of(evictions, operatorResets, backlog, recovery, neighbours, refresh, activity, probes.scan());
    }

    /** Leaves the clients of the selected pools to the switch, and gives it those that it lacks. */
    void endLeases(IntPredicate pools) throws DatapathException {
        clients.suspend(pools);
        var _ = readReports();
        clients.flush();
    }

    /** Returns true if more packets are queued. */
    private boolean readReports() throws DatapathException {
        boolean more = readPackets();
        if (!announcer.poll(this::onReport)) {
            backlog.onLoss();
            recovery.onLoss();
        }
        return more;
    }

    private void onReport(ClientSide client) {
        clients.onReport(client);
        probes.onReport(client);
    }

    private void onRecovered(ClientSide client) {
        clients.onListed(client);
        probes.onReport(client);
    }

    private boolean readPackets() throws DatapathException {
        List<ReportedPacket> released = new ArrayList<>();
        List<ReportedPacket> handshakes = new ArrayList<>();
        List<ReportedPacket> rejections = new ArrayList<>();
        int count = 0;
        for (; count < PACKETS_PER_STEP; count++) {
            Optional<IncomingFrame> next = context.bridge().poll();
            if (next.isEmpty()) {
                retries.onQueueEmpty(context.now());
                break;
            }
            if (RetryFlows.concernsRetry(next.get().cookie())) {
                retries.onPacket(next.get());
            } else if (next.get().cookie() == SourceNatFlows.PEER_HANDSHAKE) {
                ReportedPacket.of(next.get()).ifPresent(handshakes::add);
            } else if (next.get().cookie() == SourceNatFlows.REJECTED_ACK) {
                ReportedPacket.of(next.get()).ifPresent(rejections::add);
            } else if (next.get().cookie() == SourceNatFlows.RESET_AFTER_END) {
                ReportedPacket.of(next.get()).ifPresent(unknown::onWithheldReset);
            } else if (SourceNatFlows.concernsDoubt(next.get().cookie())) {
                ReportedPacket.of(next.get()).ifPresent(this::onDoubt);
            } else if (Cookie.isKind(next.get().cookie(), Cookie.Kind.REPORT)) {
                table.onReport(next.get());
            } else if (Cookie.isKind(next.get().cookie(), Cookie.Kind.RELEASE)) {
                Optional<ReportedPacket> packet = ReportedPacket.of(next.get());
                if (packet.isPresent() && !retries.takeReleased(packet.get())) {
                    released.add(packet.get());
                }
            } else {
                ReportedPacket.of(next.get()).ifPresent(unknown::onPacket);
            }
        }
        retries.flush();
        if (!handshakes.isEmpty()) {
            ReusedSourcePorts.free(context, handshakes);
        }
        if (!rejections.isEmpty()) {
            RejectedAcks.retry(context, rejections);
        }
        if (!released.isEmpty()) {
            resets.release(released);
        }
        unreadSince =
                count == PACKETS_PER_STEP ? OptionalLong.of(unreadSince.orElse(context.now())) : OptionalLong.empty();
        return unreadSince.isPresent();
    }

    private void onDoubt(ReportedPacket packet) {
        probes.onPacket(packet);
        // The flows cannot tell the member's own reset from a probe's response, which has the sequence number 0.
        if (packet.tcp().has(TcpHeader.RST) && packet.tcp().sequence() != 0) {
            unknown.onWithheldReset(packet);
        }
    }

    /** Stores a peer's copies, and returns the connections that it wants. A young one is copied now. */
    NatPeers.Done receive(NatPeers.Request request) throws DatapathException {
        // A connection that the index lacks would lose against any copy.
        var _ = readPackets();
        request.copies().forEach(refresh::onCopy);
        request.copies().forEach(probes::onCopy);
        if (request.isEmpty()) {
            probes.onPeerReturned();
            resets.onPeerReturned();
        }
        List<NatCopy> copies = request.copies().stream()
                .map(this::corrected)
                .filter(copy -> !resets.hasEnded(copy))
                .toList();
        List<Tuple> rejected = CopyStore.store(context, copies, announcer::checkNow);
        clients.receive(request.clients());
        Map<Boolean, List<NatConnection>> byYouth = Stream.concat(
                        table.byRequest(request.wanted()).stream(), table.byReply(request.wanted()).stream())
                .flatMap(Optional::stream)
                .filter(connection -> connection.client().member() != 0)
                .distinct()
                .collect(Collectors.partitioningBy(
                        connection -> connection.client().state().awaitsStamp()));
        List<NatConnection> young = announcer.announce(byYouth.getOrDefault(true, List.of()).stream()
                .map(NatConnection::client)
                .toList());
        List<NatConnection> others = byYouth.getOrDefault(false, List.of());
        List<NatCopy> found = Stream.of(young, others, recentlyClosed(request.wanted(), young, others))
                .flatMap(List::stream)
                .map(connection -> context.scope().copy(connection, false))
                .toList();
        return new NatPeers.Done(found, rejected);
    }

    /** Returns the closed connections that the lookups have missed. Their last data may still be on its way to a distant end. */
    private List<NatConnection> recentlyClosed(
            List<Tuple> wanted, List<NatConnection> young, List<NatConnection> others) {
        Set<Tuple> missing = new HashSet<>(wanted);
        Stream.concat(young.stream(), others.stream()).forEach(found -> {
            missing.remove(found.client().request());
            missing.remove(found.reply());
        });
        return missing.isEmpty()
                ? List.of()
                : table.recentlyClosed(
                        closed -> missing.remove(closed.client().request()) || missing.remove(closed.reply()));
    }

    /** A peer that has missed the end of a connection also lists it to the others, so all of them get the end again. */
    private NatCopy corrected(NatCopy copy) {
        for (PeerQueue peer : peers.values()) {
            Optional<NatCopy> closed = peer.correct(copy);
            if (closed.isPresent()) {
                sendToAll(closed.get(), false, false);
                return closed.get();
            }
        }
        return copy;
    }

    /** Returns true if the result of {@link #receive} proves that the switch lacks the other wanted connections. */
    boolean isConclusive(NatPeers.Request request, List<NatCopy> found) throws DatapathException {
        return found.size() >= request.wanted().size() || table.isComplete();
    }

    /** See {@link NatReplicator#query}. */
    CompletableFuture<ConnectionQuery.Result> query(ConnectionQuery query) throws DatapathException {
        // The index of the userspace datapath must have the connections that the caller has just seen open.
        var _ = readPackets();
        return queries.start(query);
    }

    Optional<OpenConnections> open() {
        return counts.open(announcer);
    }

    NatStatus status(NatStatus.Totals totals) {
        SortedMap<String, NatStatus.Peer> states = new TreeMap<>();
        long uncopied = announcer.backlog() + backlog.unqueued();
        peers.forEach((name, peer) -> states.put(name, peer.status(uncopied, announcer.waiting() > 0)));
        long unprotected = states.entrySet().stream()
                .filter(peer -> context.scope().rules().peers().get(peer.getKey()) != SourceNatRules.Peer.FAILED)
                .mapToLong(peer -> peer.getValue().missing())
                .max()
                .orElse(refresh.own() + uncopied);
        return new NatStatus(unprotected, reasonUnknown(), states, refresh.counts(), totals);
    }

    private Optional<NatStatus.Unknown> reasonUnknown() {
        if (open().isEmpty()) {
            return Optional.of(NatStatus.Unknown.STARTING);
        }
        long now = context.now();
        return table.hasPendingLoss() || now - unreadSince.orElse(now) > Announcer.UNPROTECTED_AFTER
                ? Optional.of(NatStatus.Unknown.LOST_REPORTS)
                : backlog.unknown();
    }

    @Override
    public void close() {
        scans().forEach(Scan::close);
        queries.close();
        recorder.flush();
        peers.values().forEach(PeerQueue::close);
        table.close();
    }
}
