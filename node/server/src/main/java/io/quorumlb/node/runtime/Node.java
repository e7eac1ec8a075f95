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
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.datapath.ConntrackSysctl;
import io.quorumlb.linux.datapath.KernelDatapath;
import io.quorumlb.linux.system.BootTime;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.node.access.ClientAccess;
import io.quorumlb.node.announce.Announcer;
import io.quorumlb.node.announce.BirdAnnouncer;
import io.quorumlb.node.announce.BirdExports;
import io.quorumlb.node.announce.NoAnnouncer;
import io.quorumlb.node.api.ApiServer;
import io.quorumlb.node.api.write.FencedLog;
import io.quorumlb.node.api.write.LinkProbe;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.core.forwarding.TunnelIntents;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.query.RequiredTimeouts;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.core.state.ClusterMembership;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.doctor.ConnectionTableFindings;
import io.quorumlb.node.doctor.Doctor;
import io.quorumlb.node.doctor.KernelLimitFindings;
import io.quorumlb.node.doctor.MembershipFindings;
import io.quorumlb.node.doctor.SavedRulesetFindings;
import io.quorumlb.node.limits.KernelLimits;
import io.quorumlb.node.peer.FormerNodes;
import io.quorumlb.node.peer.PeerAccess;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.SourceNatTable;
import io.quorumlb.node.peer.TableReceiver;
import io.quorumlb.node.probe.DatapathProbe;
import io.quorumlb.node.probe.NeighbourOverflow;
import io.quorumlb.node.probe.Prober;
import io.quorumlb.node.setup.NetworkReconciler;
import io.quorumlb.node.setup.SavedRuleset;
import io.quorumlb.node.shell.EffectPerformer;
import io.quorumlb.node.telemetry.NodeMeters;
import io.quorumlb.node.traffic.LocalTraffic;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.BridgeTypes;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.Datapath;
import io.quorumlb.ovs.install.KernelSlotMarks;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.install.PacketTracer;
import io.quorumlb.ovs.install.SlotMarks;
import io.quorumlb.ovs.neighbour.NeighbourResolver;
import io.quorumlb.ovs.neighbour.Neighbours;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.ovsdb.DatabaseClient;
import io.quorumlb.ovs.ovsdb.DatabaseWatcher;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.proto.v1.Examination;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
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

/**
 * Connects a {@link Controller} to this host's Raft log, switch, network and BIRD, and runs it on the calling thread.
 */
public final class Node {
    private static final Logger LOG = LoggerFactory.getLogger("node");
    private static final Duration DATABASE_SILENCE_MAX = Duration.ofSeconds(10);
    /** Time to gossip the failure to the other nodes before stopping. */
    private static final Duration SHUTDOWN_GRACE = Duration.ofMillis(500);

    private final NodeConfiguration configuration;
    private final ClusterBootstrap bootstrap;
    private final NodeSettings settings;
    private final LogDirectory logDirectory;

    private final FormerNodes formerNodes = new FormerNodes();
    private final AtomicReference<Consumer<RejectedPeer>> rejectedPeerSink = new AtomicReference<>(_ -> {});

    private final AtomicReference<CertificateReport> certificates = new AtomicReference<>(CertificateReport.NONE);
    private final AtomicReference<Optional<RaftLogFailedException>> end = new AtomicReference<>(Optional.empty());
    private final Thread loopThread = Thread.currentThread();
    private final Controller controller;

    private Node(
            NodeConfiguration configuration,
            ClusterBootstrap bootstrap,
            NodeSettings settings,
            LogDirectory logDirectory) {
        this.configuration = configuration;
        this.bootstrap = bootstrap;
        this.logDirectory = logDirectory;
        this.settings = settings;
        this.controller = new Controller(
                settings, BootTime::nanos, peer -> rejectedPeerSink.get().accept(peer), LocalTraffic.Origin.NETWORK);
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
        try (var gate = new StartupGate(configuration)) {
            gate.awaitWritableDisk();
            effective = configuration.withBootstrapNodes(bootstrap(configuration));
            RestoredIdentity.await(effective, effective.settings(incarnation), gate);
            logDirectory = ClusterAdmission.await(effective, effective.settings(incarnation), gate);
        }
        // Read again: a node that has just joined has learned the cluster's identity.
        ClusterBootstrap bootstrap = bootstrap(configuration);
        NodeSettings settings = effective
                .settings(incarnation)
                .withIdentity(bootstrap.identity())
                .withDisk(logDirectory.id())
                .withRandomTag(new SecureRandom().nextLong());
        var node = new Node(effective, bootstrap, settings, logDirectory);
        try {
            if (effective.isWitness()) {
                node.runWitness();
            } else {
                node.run();
            }
        } catch (RaftStartException e) {
            throw new RaftLogFailedException(e.fault(), String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            if (node.end.get().isPresent()) {
                throw node.end.get().get();
            }
            throw e;
        }
    }

    private static ClusterBootstrap bootstrap(NodeConfiguration configuration) throws RaftLogFailedException {
        try {
            return ClusterBootstrap.read(configuration.log());
        } catch (IOException e) {
            throw new RaftLogFailedException(LogFault.STORED, String.valueOf(e.getMessage()));
        }
    }

    private void run() throws IOException, InterruptedException, RaftStartException {
        var bridge =
                new OvsBridge(configuration.ovs().rundir(), configuration.ovs().bridge());
        try (var limits = KernelLimits.start(
                        configuration.dataplane().datapathType(), () -> LimitDemands.of(controller.state()));
                var reconciler = NetworkReconciler.start(
                        configuration.network(),
                        configuration.dataplane().conntrackZones(),
                        () -> RequiredTimeouts.of(controller.state().cluster()),
                        () -> TunnelIntents.missingPorts(controller.state()));
                var access = openAccess();
                var peers = peers(access);
                var log = openLog(peers);
                var links = openLinks(peers);
                var marks = slotMarks();
                var datapath = new OvsDatapath(
                                bridge,
                                new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                                configuration.dataplane().conntrackZones(),
                                new SwitchWatcher(() -> controller.deliver(new NodeEvent.FlowsModified()), reason -> {
                                    reconciler.pollFaster();
                                    controller.deliver(new NodeEvent.SwitchLost(reason));
                                }),
                                () -> controller.state().intent())
                        .beforeInstall(reconciler::beforeInstall)
                        .markedBy(marks);
                var _ = DatabaseClient.open(
                        configuration.ovs().rundir().resolve("db.sock"),
                        configuration.ovs().bridge(),
                        DATABASE_SILENCE_MAX,
                        new DatabaseWatcher(
                                database -> controller.deliver(new NodeEvent.DatabaseRead(database)),
                                reason -> controller.deliver(new NodeEvent.DatabaseFailed(reason))));
                var sweep = SweepThread.start(datapath.connections(), controller::state);
                var _ = LeaseGuard.start(configuration.dataplane().datapathType(), controller::state);
                var sourceNat = new SourceNatController(controller, datapath.sourceNat(), links);
                var doctor = Doctor.start(
                        controller::state,
                        doctorInputs(access, peers, reconciler),
                        InstantSource.system(),
                        BootTime::nanos);
                var _ = new RemovalDetector(configuration, controller.watch(), peers, this::stopAsRemoved);
                var _ = DataplaneCheck.start(configuration, bridge);
                var _ = new PortOffloads(configuration.networkPorts(), () -> BridgeTypes.read(bridge)).start()) {
            log.awaitReplay();
            run(
                    log,
                    links,
                    datapath,
                    sourceNat,
                    access,
                    peers,
                    new PacketTracer(bridge),
                    doctor,
                    limits,
                    () -> sweep.extend(datapath.trackedConnections()));
        }
    }

    /** Runs without a switch, and without any call that needs a capability. */
    private void runWitness() throws IOException, InterruptedException, RaftStartException {
        var none = new NoSwitch();
        var prober = new Prober(configuration.probeCertificates());
        try (var access = openAccess();
                var peers = peers(access);
                var log = openLog(peers);
                var links = openLinks(peers);
                var doctor = Doctor.start(
                        controller::state,
                        Doctor.Sources.ofWitness(
                                configuration.data(),
                                certificates::get,
                                access::rejectedPeers,
                                () -> readableSecrets(access, peers),
                                version().orElse("")),
                        InstantSource.system(),
                        BootTime::nanos);
                var _ = new RemovalDetector(configuration, controller.watch(), peers, this::stopAsRemoved)) {
            log.awaitReplay();
            rejectReplacedHosts(peers);
            var fenced = new FencedLog(log, controller::state);
            Controller.Endpoints endpoints = controller.endpoints(
                    fenced,
                    links,
                    access,
                    none,
                    SourceNatTable.NONE,
                    (_, _) -> {
                        throw NoSwitch.absent();
                    },
                    () -> MembershipFindings.extend(
                            doctor.examine(), controller.state(), log.members(), controller.now()),
                    _ -> true,
                    LinkProbe.NONE);
            try (var meters = controller.meters(
                            configuration.data(),
                            new Controller.AdapterCounters(
                                    () -> 0, () -> 0, () -> new TrackedConnections(new TreeMap<>()), log::figures));
                    var performer = controller.performer(new EffectPerformer.Ports(
                            meters.instrument(prober::probe),
                            _ -> new ProbeAttempt.NotSent<>("a witness cannot probe a switch"),
                            gossip -> links.send(gossip.to(), gossip.message()),
                            fenced,
                            none,
                            Optional::empty,
                            requests -> requests,
                            _ -> {},
                            _ -> {},
                            new NoAnnouncer(),
                            _ -> connect(links, peers)))) {
                serve(endpoints, fenced, access, peers, meters, performer, () -> {});
            }
        }
    }

    private ClientAccess openAccess() throws IOException {
        return ClientAccess.open(
                configuration.access(), settings.self(), end -> updateCertificates(known -> known.withClients(end)));
    }

    private RatisLog openLog(PeerAccess peers) throws IOException, RaftStartException {
        RaftSettings raft =
                configuration.raft(bootstrap).withStart(logDirectory.start()).withDisk(logDirectory.id());
        return RatisLog.open(
                raft, peers.raftTls(raft.peers()), controller.peerStatistics()::recordRejection, this::onLogEvent);
    }

    private PeerLinks openLinks(PeerAccess peers) {
        return new PeerLinks(
                        settings,
                        configuration.peerAddresses(settings.membership()),
                        peers::channelCredentials,
                        controller.peerStatistics(),
                        BootTime::nanos)
                .installingWhile(this::isInstalling);
    }

    private void rejectReplacedHosts(PeerAccess peers) {
        peers.rejectReplacedHosts(() -> {
            NodeState state = controller.state();
            return state.log().caughtUp() && !state.log().isLeaderless()
                    ? state.cluster().nodes().members()
                    : Map.of();
        });
    }

    private void run(
            RatisLog log,
            PeerLinks links,
            OvsDatapath datapath,
            SourceNatController sourceNat,
            ClientAccess access,
            PeerAccess peers,
            PacketTracer tracer,
            Doctor doctor,
            KernelLimits limits,
            Supplier<TrackedConnections> tracked)
            throws IOException, InterruptedException {

        List<String> interfaces =
                settings.attachments().stream().map(Attachment::interfaceName).toList();
        rejectReplacedHosts(peers);
        Supplier<Examination> examiner = () -> ConnectionTableFindings.extend(
                MembershipFindings.extend(
                        examineHost(doctor, limits), controller.state(), log.members(), controller.now()),
                tracked.get().fullest());
        var kernel = new KernelNetwork(interfaces, configuration.sharedLinks(), limits::onGroupRejected);
        var fenced = new FencedLog(log, controller::state);
        Controller.Endpoints endpoints = controller.endpoints(
                fenced,
                links,
                access,
                datapath.connections(),
                sourceNat.table(),
                tracer::trace,
                examiner,
                _ -> true,
                new KernelLinkProbe());

        try (var meters = controller
                        .meters(
                                configuration.data(),
                                new Controller.AdapterCounters(
                                        datapath::rejections, datapath::errorsForwarded, tracked, log::figures))
                        .withKernelLimits(limits::statuses);
                var neighbours = NeighbourResolver.start(
                        interfaces,
                        updates -> controller.deliver(new NodeEvent.NeighbourUpdates(updates)),
                        sourceNat::onNeighbourMoved,
                        kernel::logWatchState);
                var performer = controller.performer(
                        ports(fenced, links, peers, datapath, sourceNat.table(), meters, kernel, limits, neighbours))) {
            serve(endpoints, fenced, access, peers, meters, performer, sourceNat::onStep);
        }
    }

    /** Opens the ports and runs the loop. */
    private void serve(
            Controller.Endpoints endpoints,
            ReplicatedLog log,
            ClientAccess access,
            PeerAccess peers,
            NodeMeters meters,
            EffectPerformer performer,
            Runnable onStep)
            throws IOException, InterruptedException {
        ServerServiceDefinition control = access.guarded(endpoints.control());
        try (var api = ApiServer.start(
                        new ApiServer.Addresses(
                                InetAddress.ofLiteral(configuration.address().toString()),
                                configuration.ports().api(),
                                configuration.ports().peer()),
                        clients(control, access),
                        new ApiServer.PeerConfig(endpoints.peer(), peers.serverCredentials()),
                        controller.watch(),
                        NodeState::ready);
                var http = HttpPorts.start(
                        configuration,
                        access,
                        peers,
                        control,
                        endpoints.control().offers(),
                        meters::scrape,
                        controller.watch());
                var _ = new InitialSegment(configuration.data(), controller::state, log);
                var service = SystemdNotifier.of(System.getenv())) {

            LOG.info("listening api={}:{} {}", configuration.address(), api.apiPort(), http);

            service.ready();
            controller.run(performer, took -> {
                meters.recordStep(took);
                onStep.run();
                service.onStep(controller.now(), controller.state());
            });
        }
    }

    private static Examination examineHost(Doctor doctor, KernelLimits limits) {
        return SavedRulesetFindings.extend(
                KernelLimitFindings.extend(doctor.examine(), limits.statuses()), SavedRuleset.copiesAtBoot());
    }

    private SlotMarks slotMarks() {
        if (configuration.dataplane().datapathType() != DatapathType.SYSTEM) {
            return SlotMarks.NONE;
        }
        return new KernelSlotMarks(
                Stream.concat(
                                settings.attachments().stream().map(Attachment::interfaceName),
                                Stream.of(ProbeNetwork.INTERFACE))
                        .toList(),
                new KernelSlotMarks.Observer(
                        difference -> controller.deliver(new NodeEvent.SlotRuleRepaired(difference)),
                        reason -> controller.deliver(new NodeEvent.SlotRuleFailed(reason))));
    }

    private PeerAccess peers(ClientAccess access) throws IOException {
        rejectedPeerSink.set(peer -> {
            if (!formerNodes.isExpected(peer, controller.now())) {
                access.recordRejectedPeer(peer);
            }
        });
        return PeerAccess.open(
                configuration.peers(),
                settings.self(),
                settings.nodes(),
                end -> updateCertificates(known ->
                        known.withPeers(end, configuration.peers().orElseThrow().tls())),
                controller.peerStatistics()::recordRejection);
    }

    private void updateCertificates(UnaryOperator<CertificateReport> change) {
        controller.deliver(new NodeEvent.CertificatesChecked(certificates.updateAndGet(change), Instant.now()));
    }

    private static ApiServer.ClientConfig clients(ServerServiceDefinition control, ClientAccess access) {
        return new ApiServer.ClientConfig(
                List.of(control, access.guarded(ProtoReflectionServiceV1.newInstance())),
                access.grpc(),
                access.loopbackOnly() ? ApiServer.BindScope.LOOPBACK : ApiServer.BindScope.CONTROL_AND_LOOPBACK);
    }

    private Doctor.Sources doctorInputs(ClientAccess access, PeerAccess peers, NetworkReconciler reconciler) {
        List<Attachment> attachments = settings.attachments().stream()
                .filter(attachment -> !attachment.shared())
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
                configuration.sharedLinks(),
                configuration.announce().map(bird -> new Doctor.Bird(bird.birdSocket(), bird.lease())),
                ConntrackSysctl.ROOT,
                configuration.dataplane().datapathType() == DatapathType.SYSTEM
                        ? List.of(ConntrackSysctl.values())
                        : List.of(),
                () -> configuration.dataplane().datapathType() == DatapathType.SYSTEM
                        && KernelDatapath.lacksUpcallHandlers(),
                () -> DataplaneCheck.differences(configuration, BridgeTypes.read(bridge)),
                () -> ZoneConflicts.find(bridge, configuration.dataplane()),
                reconciler::zoneTimeoutError,
                certificates::get,
                access::rejectedPeers,
                () -> readableSecrets(access, peers),
                version().orElse(""));
    }

    private static List<Path> readableSecrets(ClientAccess access, PeerAccess peers) {
        return Stream.concat(access.readableSecrets().stream(), peers.readableSecrets().stream())
                .distinct()
                .toList();
    }

    /** Returns the version from the jar's manifest; empty when not run from a jar. */
    public static Optional<String> version() {
        return Optional.ofNullable(Node.class.getPackage().getImplementationVersion());
    }

    private EffectPerformer.Ports ports(
            ReplicatedLog log,
            PeerLinks links,
            PeerAccess peers,
            Datapath datapath,
            SourceNatTable sourceNat,
            NodeMeters meters,
            KernelNetwork kernel,
            KernelLimits limits,
            NeighbourResolver neighbours) {
        Optional<BirdExports> exports =
                configuration.announce().map(bird -> new BirdExports(bird.birdSocket(), bird.vips()));
        var prober = new Prober(configuration.probeCertificates());
        var peerProber = new DatapathProbe(Node::hasNeighbour);
        var overflow = new NeighbourOverflow(KernelLimits::neighbourTable);
        return new EffectPerformer.Ports(
                meters.instrument(target -> {
                    limits.awaitRoomFor(controller.state().neighbours().byKey().size());
                    return overflow.probeMember(target, prober::probe);
                }),
                request -> overflow.probePeer(request, peerProber::probe),
                gossip -> links.send(gossip.to(), gossip.message()),
                log,
                datapath,
                () -> {
                    // BIRD first: it may be slow, and the kernel's neighbour entries must be fresh.
                    var routes = exports.map(BirdExports::read);
                    return kernel.get().map(view -> routes.map(view::withRoutes).orElse(view));
                },
                neighbours::sendRequests,
                kernel::updateNeighbour,
                groups -> {
                    limits.reconcile();
                    kernel.join(groups);
                },
                addresses -> {
                    limits.reconcile();
                    kernel.redirect(addresses);
                },
                configuration
                        .announce()
                        .<Announcer>map(bird ->
                                new BirdAnnouncer(bird.birdSocket(), bird.vips(), bird.lease(), switchPidFile()))
                        .orElseGet(NoAnnouncer::new),
                _ -> connect(links, peers),
                new TableReceiver(links, datapath.connections(), sourceNat)::pull);
    }

    /** On a shared uplink BGP and BFD do not notice the end of the switch, so the watchdog needs its process ID. */
    private Optional<Path> switchPidFile() {
        return configuration.uplink().attachment().shared()
                ? Optional.of(configuration.ovs().rundir().resolve("ovs-vswitchd.pid"))
                : Optional.empty();
    }

    /** Connects to the membership in the current state, which may be newer than that of the effect. */
    private void connect(PeerLinks links, PeerAccess peers) {
        ClusterMembership members = controller.state().settings().membership();
        peers.setNodes(configuration.raftAddresses(members));
        links.updatePeers(configuration.peerAddresses(members));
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
        controller.deliver(new NodeEvent.LogFailed(reason));
        end.set(Optional.of(new RaftLogFailedException(fault, reason)));
        Thread.ofVirtual().name("shutdown").start(() -> {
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

    /** The leader commits the membership when all nodes have started. */
    private boolean isInstalling() {
        return controller.state().cluster().nodes().members().isEmpty();
    }

    private void onLogEvent(LogEvent event) {
        if (event instanceof LogEvent.Advanced(long _, var state)) {
            formerNodes.applied(state.nodes());
        }
        controller.onLogEvent(
                event,
                failed -> RemovalDetector.removalReason(controller.state())
                        .ifPresentOrElse(
                                this::stopAsRemoved, () -> stopAfterLogFailure(failed.fault(), failed.reason())));
    }
}
