package io.quorumlb.node.runtime;

import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.consensus.raft.ClusterBootstrap;
import io.quorumlb.consensus.raft.RaftSettings;
import io.quorumlb.consensus.raft.RaftStartException;
import io.quorumlb.consensus.raft.RatisLog;
import io.quorumlb.linux.BootTime;
import io.quorumlb.linux.ConntrackSysctl;
import io.quorumlb.linux.KernelDatapath;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.access.ClientAccess;
import io.quorumlb.node.announce.BirdAnnouncer;
import io.quorumlb.node.announce.BirdExports;
import io.quorumlb.node.api.ApiServer;
import io.quorumlb.node.api.ControlEndpoint;
import io.quorumlb.node.api.write.FencedLog;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.install.TrafficCounters;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.report.LastCommit;
import io.quorumlb.node.core.report.NodeHealthEvaluator;
import io.quorumlb.node.core.report.PoolHealthEvaluator;
import io.quorumlb.node.core.report.PoolMembers;
import io.quorumlb.node.core.report.ReportBuilder;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.core.state.ClusterMembership;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.doctor.Doctor;
import io.quorumlb.node.doctor.MembershipFindings;
import io.quorumlb.node.peer.FormerNodes;
import io.quorumlb.node.peer.PeerAccess;
import io.quorumlb.node.peer.PeerEndpoint;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerStatistics;
import io.quorumlb.node.probe.DatapathProbe;
import io.quorumlb.node.probe.Prober;
import io.quorumlb.node.setup.NetworkReconciler;
import io.quorumlb.node.shell.EffectPerformer;
import io.quorumlb.node.shell.Inbox;
import io.quorumlb.node.shell.NodeLoop;
import io.quorumlb.node.shell.PacketTracing;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.telemetry.NodeCounters;
import io.quorumlb.node.telemetry.NodeEnvironment;
import io.quorumlb.node.telemetry.NodeMeters;
import io.quorumlb.node.wire.CountersCodec;
import io.quorumlb.node.wire.MembershipCodec;
import io.quorumlb.node.wire.ProbesCodec;
import io.quorumlb.node.wire.TraceCodec;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.BridgeTypes;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.Datapath;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.install.PacketTracer;
import io.quorumlb.ovs.neighbour.NeighbourResolver;
import io.quorumlb.ovs.neighbour.Neighbours;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.ovsdb.DatabaseClient;
import io.quorumlb.ovs.ovsdb.DatabaseWatcher;
import io.quorumlb.ovs.pipeline.Cookie;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.TracedPacket;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the components of a node and runs its loop on the calling thread. */
public final class Node {
    private static final Logger LOG = LoggerFactory.getLogger("node");
    private static final Duration DATABASE_SILENCE_MAX = Duration.ofSeconds(10);
    /** Time to gossip the failure to the other nodes before stopping. */
    private static final Duration SHUTDOWN_GRACE = Duration.ofMillis(500);

    private final NodeConfiguration configuration;
    private final ClusterBootstrap bootstrap;
    private final NodeSettings settings;
    private final LogDirectory logDirectory;
    private final Inbox inbox = new Inbox();
    private final FormerNodes formerNodes = new FormerNodes();
    private final AtomicReference<Consumer<RejectedPeer>> rejectedPeerSink = new AtomicReference<>(_ -> {});
    private final PeerStatistics peerCounters =
            new PeerStatistics(peer -> rejectedPeerSink.get().accept(peer));
    private final AtomicReference<CertificateReport> certificates = new AtomicReference<>(CertificateReport.NONE);
    private final AtomicReference<Optional<RaftLogFailedException>> end = new AtomicReference<>(Optional.empty());
    private final Thread loopThread = Thread.currentThread();
    private final StateWatch watch;
    private final ChangeJournal journal = new ChangeJournal();

    private Node(
            NodeConfiguration configuration,
            ClusterBootstrap bootstrap,
            NodeSettings settings,
            LogDirectory logDirectory) {
        this.configuration = configuration;
        this.bootstrap = bootstrap;
        this.logDirectory = logDirectory;
        this.settings = settings;
        this.watch = new StateWatch(NodeState.initial(settings, now()));
    }

    /**
     * Runs a node until its Raft log fails. Waits at startup while the disk is unwritable or the cluster has not
     * admitted the node.
     *
     * @param configuration a validated configuration
     * @param incarnation higher than at any earlier start of this node
     * @throws RaftLogFailedException if the Raft log is the cause
     * @throws IOException if the node cannot start or has to stop for another reason
     */
    public static void run(NodeConfiguration configuration, long incarnation) throws IOException, InterruptedException {
        NodeConfiguration effective;
        LogDirectory logDirectory;
        try (var startWait = new StartupGate(configuration)) {
            startWait.awaitWritableDisk();
            effective = configuration.withBootstrapNodes(bootstrap(configuration));
            RestoredIdentity.await(effective, effective.settings(incarnation), startWait);
            logDirectory = ClusterAdmission.await(effective, effective.settings(incarnation), startWait);
        }
        // Read again: a node that has just joined has learned the cluster's identity.
        ClusterBootstrap bootstrap = bootstrap(configuration);
        NodeSettings settings = effective
                .settings(incarnation)
                .withIdentity(bootstrap.identity())
                .withDisk(logDirectory.id());
        new Node(effective, bootstrap, settings, logDirectory).run();
    }

    private static ClusterBootstrap bootstrap(NodeConfiguration configuration) throws RaftLogFailedException {
        try {
            return ClusterBootstrap.read(configuration.log());
        } catch (IOException e) {
            throw new RaftLogFailedException(LogFault.STORED, String.valueOf(e.getMessage()));
        }
    }

    private void run() throws IOException, InterruptedException {
        var bridge =
                new OvsBridge(configuration.ovs().rundir(), configuration.ovs().bridge());
        RaftSettings raft =
                configuration.raft(bootstrap).withStart(logDirectory.start()).withDisk(logDirectory.id());
        try (var reconciler = NetworkReconciler.start(configuration.network());
                var access = ClientAccess.open(
                        configuration.access(),
                        settings.self(),
                        end -> updateCertificates(known -> known.withClients(end)));
                var peers = peers(access);
                var log = RatisLog.open(
                        raft, peers.raftTls(raft.peers()), peerCounters::recordRejection, this::onLogEvent);
                var links = new PeerLinks(
                        settings,
                        configuration.peerAddresses(settings.membership()),
                        peers::channelCredentials,
                        peerCounters,
                        BootTime::nanos);
                var datapath = new OvsDatapath(
                        bridge,
                        new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                        configuration.dataplane().conntrackZones(),
                        new SwitchWatcher(() -> inbox.deliver(new NodeEvent.FlowsModified()), reason -> {
                            reconciler.pollFaster();
                            inbox.deliver(new NodeEvent.SwitchLost(reason));
                        }),
                        () -> watch.current().intent());
                var _ = DatabaseClient.open(
                        configuration.ovs().rundir().resolve("db.sock"),
                        configuration.ovs().bridge(),
                        DATABASE_SILENCE_MAX,
                        new DatabaseWatcher(
                                database -> inbox.deliver(new NodeEvent.DatabaseRead(database)),
                                reason -> inbox.deliver(new NodeEvent.DatabaseFailed(reason))));
                var doctor = Doctor.start(
                        watch::current, doctorInputs(access, peers), InstantSource.system(), BootTime::nanos);
                var _ = new RemovalDetector(configuration, watch, peers, this::stopAsRemoved);
                var _ = DataplaneCheck.start(configuration, bridge);
                var _ = new PortOffloads(configuration.networkPorts(), () -> BridgeTypes.read(bridge)).start()) {
            run(log, links, datapath, access, peers, new PacketTracing(watch, new PacketTracer(bridge)::trace), doctor);
        } catch (RaftStartException e) {
            throw new RaftLogFailedException(e.fault(), String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            if (end.get().isPresent()) {
                throw end.get().get();
            }
            throw e;
        }
    }

    private void run(
            RatisLog log,
            PeerLinks links,
            OvsDatapath datapath,
            ClientAccess access,
            PeerAccess peers,
            PacketTracing tracing,
            Doctor doctor)
            throws IOException, InterruptedException {
        var performerRef = new AtomicReference<Optional<EffectPerformer>>(Optional.empty());
        List<String> interfaces = Stream.concat(Stream.of(settings.uplink()), settings.segments().values().stream())
                .map(Attachment::interfaceName)
                .toList();
        peers.rejectReplacedHosts(() -> {
            NodeState state = watch.current();
            return state.log().caughtUp() && !state.log().isLeaderless()
                    ? state.cluster().nodes().members()
                    : Map.of();
        });
        Supplier<Examination> examiner =
                () -> MembershipFindings.extend(doctor.examine(), watch.current(), log.members(), now());
        var kernel = new KernelNetwork(interfaces);
        var fenced = new FencedLog(log, watch::current);
        var endpoint = new ControlEndpoint(
                watch,
                fenced,
                links,
                journal,
                packet -> trace(tracing, packet),
                access::rejectedCalls,
                examiner,
                BootTime::nanos);
        ServerServiceDefinition control = access.guarded(endpoint);
        try (var meters = new NodeMeters(
                        new NodeEnvironment(
                                settings.self(),
                                version().orElse(""),
                                configuration.data().toFile(),
                                InstantSource.system()),
                        () -> Optional.of(ReportBuilder.report(watch.current(), now())),
                        new NodeCounters(
                                () -> peerCounters.counters().rejectedByReasonName(),
                                () -> peerCounters.counters().sent(),
                                () -> peerCounters.counters().sentBytes(),
                                () -> peerCounters.counters().dropped(),
                                inbox::dropped,
                                () -> performerRef
                                        .get()
                                        .map(EffectPerformer::probesRejected)
                                        .orElse(0L),
                                () -> watch.current().rechecksSkipped(),
                                () -> watch.current().neighbours(now()),
                                () -> watch.current().neighbourChanges(),
                                () -> TrafficCounters.view(watch.current(), now()),
                                () -> performerRef
                                        .get()
                                        .map(EffectPerformer::framesFailed)
                                        .orElse(0L),
                                datapath::rejections,
                                datapath::errorsForwarded,
                                () -> PoolMembers.of(watch.current().cluster()),
                                () -> ServiceHealthEvaluator.of(watch.current(), now()),
                                () -> PoolHealthEvaluator.of(watch.current(), now()),
                                () -> NodeHealthEvaluator.of(watch.current(), now()),
                                datapath::trackedConnections,
                                () -> performerRef
                                        .get()
                                        .map(EffectPerformer::events)
                                        .orElseGet(TreeMap::new),
                                log::figures,
                                () -> LastCommit.millis(watch.current().cluster())));
                var neighbours = NeighbourResolver.start(
                        interfaces,
                        updates -> inbox.deliver(new NodeEvent.NeighbourUpdates(updates)),
                        kernel::logWatchState);
                var performer = new EffectPerformer(
                        ports(fenced, links, peers, datapath, meters, kernel, neighbours), inbox::deliver);
                var api = ApiServer.start(
                        new ApiServer.Addresses(
                                InetAddress.ofLiteral(configuration.address().toString()),
                                configuration.ports().api(),
                                configuration.ports().peer()),
                        clients(control, access),
                        new ApiServer.PeerConfig(
                                new PeerEndpoint(
                                        () -> watch.current().settings(),
                                        (from, message) -> inbox.deliver(new NodeEvent.GossipReceived(from, message)),
                                        fenced,
                                        links.relayCalls(),
                                        request -> CountersCodec.toWire(watch.current(), request, now()),
                                        packet -> trace(tracing, packet),
                                        member -> ProbesCodec.toWire(watch.current(), member, now()),
                                        access::rejectedCalls,
                                        examiner,
                                        () -> MembershipCodec.toWire(watch.current()),
                                        peerCounters),
                                peers.serverCredentials()),
                        watch,
                        NodeState::ready);
                var http = HttpPorts.start(
                        configuration, access, peers, control, endpoint.offers(), meters::scrape, watch);
                var service = SystemdNotifier.of(System.getenv())) {
            performerRef.set(Optional.of(performer));
            LOG.info("node runs api={}:{} {}", configuration.address(), api.apiPort(), http);
            // Opening the Raft log is slow, and the loop must not mistake that for a pause.
            watch.publish(NodeState.initial(settings, now()));
            service.ready();
            Consumer<Duration> stepped = took -> {
                meters.recordStep(took);
                service.onStep(now(), watch.current());
            };
            new NodeLoop(inbox, watch, performer, stepped, BootTime::nanos).run();
        }
    }

    private PeerAccess peers(ClientAccess access) throws IOException {
        rejectedPeerSink.set(peer -> {
            if (!formerNodes.isExpected(peer, now())) {
                access.recordRejectedPeer(peer);
            }
        });
        return PeerAccess.open(
                configuration.peers(),
                settings.self(),
                settings.nodes(),
                end -> updateCertificates(known ->
                        known.withPeers(end, configuration.peers().orElseThrow().tls())),
                peerCounters::recordRejection);
    }

    private void updateCertificates(UnaryOperator<CertificateReport> change) {
        inbox.deliver(new NodeEvent.CertificatesChecked(certificates.updateAndGet(change), Instant.now()));
    }

    private static ApiServer.ClientConfig clients(ServerServiceDefinition control, ClientAccess access) {
        return new ApiServer.ClientConfig(
                List.of(control, access.guarded(ProtoReflectionServiceV1.newInstance())),
                access.grpc(),
                access.loopbackOnly() ? ApiServer.BindScope.LOOPBACK : ApiServer.BindScope.CONTROL_AND_LOOPBACK);
    }

    private Doctor.Sources doctorInputs(ClientAccess access, PeerAccess peers) {
        List<Attachment> attachments = Stream.concat(
                        Stream.of(settings.uplink()), settings.segments().values().stream())
                .toList();
        // An operator is waiting for the response, so a slower switch counts as unreachable.
        var bridge = new OvsBridge(
                configuration.ovs().rundir(),
                configuration.ovs().bridge(),
                Duration.ofSeconds(1),
                Duration.ofSeconds(1));
        return new Doctor.Sources(
                new TreeSet<>(
                        attachments.stream().map(Attachment::interfaceName).toList()),
                configuration.portsVisibleToHost(),
                configuration.dataplane().usesPacketSockets() ? configuration.networkPorts() : new TreeSet<>(),
                configuration.data(),
                configuration.announce().birdSocket(),
                configuration.announce().lease(),
                ConntrackSysctl.ROOT,
                configuration.dataplane().datapathType() == DatapathType.SYSTEM
                        ? List.of(ConntrackSysctl.values())
                        : List.of(),
                () -> configuration.dataplane().datapathType() == DatapathType.SYSTEM
                        && KernelDatapath.lacksUpcallHandlers(),
                () -> DataplaneCheck.differences(configuration, BridgeTypes.read(bridge)),
                () -> ZoneConflicts.find(bridge, configuration.dataplane()),
                certificates::get,
                access::rejectedPeers,
                () -> Stream.concat(access.readableSecrets().stream(), peers.readableSecrets().stream())
                        .distinct()
                        .toList(),
                version().orElse(""));
    }

    /** Returns the version from the jar's manifest; empty when not run from a jar. */
    public static Optional<String> version() {
        return Optional.ofNullable(Node.class.getPackage().getImplementationVersion());
    }

    private NodeTrace trace(PacketTracing tracing, TracedPacket packet) {
        return TraceCodec.toWire(
                tracing.trace(TraceCodec.fromWire(packet)),
                watch.current().cluster().model());
    }

    private EffectPerformer.Ports ports(
            ReplicatedLog log,
            PeerLinks links,
            PeerAccess peers,
            Datapath datapath,
            NodeMeters meters,
            KernelNetwork kernel,
            NeighbourResolver neighbours) {
        var exports = new BirdExports(
                configuration.announce().birdSocket(), configuration.announce().vips());
        return new EffectPerformer.Ports(
                meters.instrument(new Prober()::probe),
                new DatapathProbe(Node::hasNeighbour)::probe,
                gossip -> links.send(gossip.to(), gossip.message()),
                log,
                datapath,
                () -> {
                    // BIRD first: it may be slow, and the kernel's neighbour entries must be fresh.
                    var routes = exports.read();
                    return kernel.get().map(view -> view.withRoutes(routes));
                },
                neighbours::sendRequests,
                kernel::updateNeighbour,
                kernel::join,
                new BirdAnnouncer(
                        configuration.announce().birdSocket(),
                        configuration.announce().vips(),
                        configuration.announce().lease()),
                _ -> connect(links, peers));
    }

    /** Connects to the membership in the current state, which may be newer than that of the effect. */
    private void connect(PeerLinks links, PeerAccess peers) {
        ClusterMembership roster = watch.current().settings().membership();
        peers.setNodes(configuration.raftAddresses(roster));
        links.updatePeers(configuration.peerAddresses(roster));
    }

    /** Stops a node that was removed. After a restart it waits to be added again. */
    private void stopAsRemoved(String reason) {
        try {
            LogDirectory.markRemoved(configuration.raft().directory());
        } catch (IOException e) {
            LOG.warn("cannot record that this node was removed; it will have to detect that again after a restart", e);
        }
        end.set(Optional.of(new RaftLogFailedException(LogFault.OTHER, reason)));
        loopThread.interrupt();
    }

    /** Gossips the failure and stops the node, which would otherwise look alive with a closed Raft log. */
    private void stopAfterLogFailure(LogFault fault, String reason) {
        inbox.deliver(new NodeEvent.LogFailed(reason));
        end.set(Optional.of(new RaftLogFailedException(fault, reason)));
        Thread.ofVirtual().name("farewell").start(() -> {
            LockSupport.parkNanos(SHUTDOWN_GRACE.toNanos());
            loopThread.interrupt();
        });
    }

    private static ProbeAttempt<Boolean> hasNeighbour(IpAddress address) {
        try {
            return new ProbeAttempt.Sent<>(Neighbours.has(address));
        } catch (LinuxException e) {
            return new ProbeAttempt.NotSent<>("cannot read the kernel's neighbour table: " + e.getMessage());
        }
    }

    private void onLogEvent(LogEvent event) {
        switch (event) {
            case LogEvent.Advanced(long index, var state) -> {
                formerNodes.applied(state.nodes());
                inbox.deliver(new NodeEvent.LogAdvanced(index, state));
                journal.advanced(index, state);
            }
            case LogEvent.LeadershipChanged(var leadership) ->
                inbox.deliver(new NodeEvent.LeadershipChanged(leadership));
            case LogEvent.DiskLatencyChanged(var pace) -> inbox.deliver(new NodeEvent.DiskSpeedChanged(pace));
            case LogEvent.Failed(LogFault fault, String reason) ->
                RemovalDetector.removalReason(watch.current())
                        .ifPresentOrElse(this::stopAsRemoved, () -> stopAfterLogFailure(fault, reason));
        }
    }

    private static MonotonicTime now() {
        return new MonotonicTime(BootTime.nanos());
    }
}
