package io.quorumlb.node.main;

import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.quorumlb.consensus.log.GenerationLog;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.consensus.model.RefusedPeer;
import io.quorumlb.consensus.raft.Founding;
import io.quorumlb.consensus.raft.RaftSettings;
import io.quorumlb.consensus.raft.RaftStartException;
import io.quorumlb.consensus.raft.RatisLog;
import io.quorumlb.linux.BootTime;
import io.quorumlb.linux.ConntrackSysctl;
import io.quorumlb.linux.KernelDatapath;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.access.Access;
import io.quorumlb.node.access.PeerAccess;
import io.quorumlb.node.announce.BirdAnnouncer;
import io.quorumlb.node.announce.BirdExports;
import io.quorumlb.node.api.ApiServer;
import io.quorumlb.node.api.ControlEndpoint;
import io.quorumlb.node.api.FencedLog;
import io.quorumlb.node.core.install.TrafficCounting;
import io.quorumlb.node.core.report.LastCommit;
import io.quorumlb.node.core.report.NodeStandings;
import io.quorumlb.node.core.report.PoolMembers;
import io.quorumlb.node.core.report.PoolStandings;
import io.quorumlb.node.core.report.ReportBuilder;
import io.quorumlb.node.core.report.ServiceStandings;
import io.quorumlb.node.core.state.Attempt;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.Roster;
import io.quorumlb.node.core.state.network.Attachment;
import io.quorumlb.node.core.state.record.CertificateReport;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.doctor.Doctor;
import io.quorumlb.node.doctor.MembershipJudge;
import io.quorumlb.node.gossip.PeerEndpoint;
import io.quorumlb.node.gossip.PeerLinks;
import io.quorumlb.node.gossip.PeerTally;
import io.quorumlb.node.probe.PathLook;
import io.quorumlb.node.probe.Prober;
import io.quorumlb.node.setup.NetworkCare;
import io.quorumlb.node.shell.EffectPerformer;
import io.quorumlb.node.shell.Inbox;
import io.quorumlb.node.shell.NodeLoop;
import io.quorumlb.node.shell.PacketTracing;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.telemetry.Installation;
import io.quorumlb.node.telemetry.NodeCounters;
import io.quorumlb.node.telemetry.NodeMeters;
import io.quorumlb.node.wire.CountersCodec;
import io.quorumlb.node.wire.MembershipCodec;
import io.quorumlb.node.wire.ProbesCodec;
import io.quorumlb.node.wire.TraceCodec;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.Datapath;
import io.quorumlb.ovs.install.DatapathForm;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.install.PacketTracer;
import io.quorumlb.ovs.neighbour.NeighbourWatch;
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
final class Node {
    private static final Logger LOG = LoggerFactory.getLogger("node");
    private static final Duration DATABASE_SILENCE_MAX = Duration.ofSeconds(10);
    /** Time to gossip the failure to the other nodes before stopping. */
    private static final Duration FAREWELL = Duration.ofMillis(500);

    private final NodeConfiguration configuration;
    private final Founding founding;
    private final NodeSettings settings;
    private final LogFolder folder;
    private final Inbox inbox = new Inbox();
    private final FormerNodes formerNodes = new FormerNodes();
    private final AtomicReference<Consumer<RefusedPeer>> strangers = new AtomicReference<>(_ -> {});
    private final PeerTally tally = new PeerTally(stranger -> strangers.get().accept(stranger));
    private final AtomicReference<CertificateReport> certificates = new AtomicReference<>(CertificateReport.NONE);
    private final AtomicReference<Optional<LogEnd>> end = new AtomicReference<>(Optional.empty());
    private final Thread loopThread = Thread.currentThread();
    private final StateWatch watch;
    private final ChangeJournal journal = new ChangeJournal();

    private Node(NodeConfiguration configuration, Founding founding, NodeSettings settings, LogFolder folder) {
        this.configuration = configuration;
        this.founding = founding;
        this.folder = folder;
        this.settings = settings;
        this.watch = new StateWatch(NodeState.initial(settings, now()));
    }

    /**
     * Runs a node until its Raft log fails. Waits at startup while the disk is unwritable or the cluster has not
     * admitted the node.
     *
     * @param configuration a validated configuration
     * @param incarnation higher than at any earlier start of this node
     * @throws LogEnd if the Raft log is the cause
     * @throws IOException if the node cannot start or has to stop for another reason
     */
    static void run(NodeConfiguration configuration, long incarnation) throws IOException, InterruptedException {
        NodeConfiguration founded;
        LogFolder folder;
        try (var startWait = new StartWait(configuration)) {
            startWait.forDisk();
            founded = configuration.foundedBy(founding(configuration));
            RestoredIdentity.await(founded, founded.settings(incarnation), startWait);
            folder = Admission.await(founded, founded.settings(incarnation), startWait);
        }
        // Read again: a node that has just joined has learned the cluster's identity.
        Founding founding = founding(configuration);
        NodeSettings settings =
                founded.settings(incarnation).withIdentity(founding.identity()).withDisk(folder.id());
        new Node(founded, founding, settings, folder).run();
    }

    private static Founding founding(NodeConfiguration configuration) throws LogEnd {
        try {
            return Founding.read(configuration.log());
        } catch (IOException e) {
            throw new LogEnd(LogFault.STORED, String.valueOf(e.getMessage()));
        }
    }

    private void run() throws IOException, InterruptedException {
        var bridge =
                new OvsBridge(configuration.ovs().rundir(), configuration.ovs().bridge());
        RaftSettings raft =
                configuration.raft(founding).starting(folder.start()).withDisk(folder.id());
        try (var care = NetworkCare.start(configuration.network());
                var access = Access.open(
                        configuration.access(), settings.self(), end -> saw(known -> known.withClients(end)));
                var peers = peers(access);
                var log = RatisLog.open(raft, peers.log(raft.peers()), tally::refused, this::fromLog);
                var links = new PeerLinks(
                        settings, configuration.peerPorts(settings.roster()), peers::toward, tally, BootTime::nanos);
                var datapath = new OvsDatapath(
                        bridge,
                        new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                        configuration.dataplane().conntrackZones(),
                        new SwitchWatcher(() -> inbox.deliver(new NodeEvent.SwitchTouched()), reason -> {
                            care.hurry();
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
                var doctor =
                        Doctor.start(watch::current, places(access, peers), InstantSource.system(), BootTime::nanos);
                var _ = new RemovalWatch(configuration, watch, peers, this::removed);
                var _ = DataplaneCheck.start(configuration, bridge);
                var _ = new PortOffloads(configuration.networkPorts(), () -> DatapathForm.read(bridge)).start()) {
            run(log, links, datapath, access, peers, new PacketTracing(watch, new PacketTracer(bridge)::trace), doctor);
        } catch (RaftStartException e) {
            throw new LogEnd(e.fault(), String.valueOf(e.getMessage()));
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
            Access access,
            PeerAccess peers,
            PacketTracing tracing,
            Doctor doctor)
            throws IOException, InterruptedException {
        var performing = new AtomicReference<Optional<EffectPerformer>>(Optional.empty());
        List<String> interfaces = Stream.concat(Stream.of(settings.uplink()), settings.segments().values().stream())
                .map(Attachment::interfaceName)
                .toList();
        peers.rejectReplacedHosts(() -> {
            NodeState state = watch.current();
            return state.log().caughtUp() && !state.log().searches()
                    ? state.cluster().nodes().members()
                    : Map.of();
        });
        Supplier<Examination> examiner =
                () -> MembershipJudge.extend(doctor.examine(), watch.current(), log.members(), now());
        var kernel = new KernelNetwork(interfaces);
        var fenced = new FencedLog(log, watch::current);
        var endpoint = new ControlEndpoint(
                watch,
                fenced,
                links,
                journal,
                packet -> traced(tracing, packet),
                access::refused,
                examiner,
                BootTime::nanos);
        ServerServiceDefinition control = access.guarded(endpoint);
        try (var meters = new NodeMeters(
                        new Installation(
                                settings.self(),
                                programVersion(),
                                configuration.data().toFile(),
                                InstantSource.system()),
                        () -> Optional.of(ReportBuilder.report(watch.current(), now())),
                        new NodeCounters(
                                () -> tally.counters().refusedByWord(),
                                () -> tally.counters().sent(),
                                () -> tally.counters().sentBytes(),
                                () -> tally.counters().dropped(),
                                inbox::refused,
                                () -> performing
                                        .get()
                                        .map(EffectPerformer::probesRefused)
                                        .orElse(0L),
                                () -> watch.current().rechecksRefused(),
                                () -> watch.current().neighbours(now()),
                                () -> watch.current().neighbourChanges(),
                                () -> TrafficCounting.view(watch.current(), now()),
                                () -> performing
                                        .get()
                                        .map(EffectPerformer::framesFailed)
                                        .orElse(0L),
                                datapath::rejections,
                                datapath::errorsForwarded,
                                () -> PoolMembers.of(watch.current().cluster()),
                                () -> ServiceStandings.of(watch.current(), now()),
                                () -> PoolStandings.of(watch.current(), now()),
                                () -> NodeStandings.of(watch.current(), now()),
                                datapath::trackedConnections,
                                () -> performing
                                        .get()
                                        .map(EffectPerformer::events)
                                        .orElseGet(TreeMap::new),
                                log::figures,
                                () -> LastCommit.millis(watch.current().cluster())));
                var neighbours = NeighbourWatch.start(
                        interfaces,
                        sightings -> inbox.deliver(new NodeEvent.NeighboursHeard(sightings)),
                        kernel::noteWatch);
                var performer = new EffectPerformer(
                        ports(fenced, links, peers, datapath, meters, kernel, neighbours), inbox::deliver);
                var api = ApiServer.start(
                        new ApiServer.Addresses(
                                InetAddress.ofLiteral(configuration.address().toString()),
                                configuration.ports().api(),
                                configuration.ports().peer()),
                        clients(control, access),
                        new ApiServer.Peers(
                                new PeerEndpoint(
                                        () -> watch.current().settings(),
                                        (from, message) -> inbox.deliver(new NodeEvent.GossipReceived(from, message)),
                                        fenced,
                                        links.forOthers(),
                                        wanted -> CountersCodec.toWire(watch.current(), wanted, now()),
                                        packet -> traced(tracing, packet),
                                        member -> ProbesCodec.toWire(watch.current(), member, now()),
                                        access::refused,
                                        examiner,
                                        () -> MembershipCodec.toWire(watch.current()),
                                        tally),
                                peers.port()),
                        watch,
                        NodeState::ready);
                var http = HttpPorts.start(
                        configuration, access, peers, control, endpoint.offers(), meters::scrape, watch);
                var service = SystemdNotifier.of(System.getenv())) {
            performing.set(Optional.of(performer));
            LOG.info("node runs api={}:{} {}", configuration.address(), api.apiPort(), http);
            // Opening the Raft log is slow, and the loop must not mistake that for a pause.
            watch.publish(NodeState.initial(settings, now()));
            service.ready();
            Consumer<Duration> stepped = took -> {
                meters.stepTook(took);
                service.stepped(now(), watch.current());
            };
            new NodeLoop(inbox, watch, performer, stepped, BootTime::nanos).run();
        }
    }

    private PeerAccess peers(Access access) throws IOException {
        strangers.set(stranger -> {
            if (!formerNodes.isExpected(stranger, now())) {
                access.note(stranger);
            }
        });
        return PeerAccess.open(
                configuration.peers(),
                settings.self(),
                settings.nodes(),
                end -> saw(known ->
                        known.withPeers(end, configuration.peers().orElseThrow().tls())),
                tally::refused);
    }

    private void saw(UnaryOperator<CertificateReport> change) {
        inbox.deliver(new NodeEvent.CertificatesSeen(certificates.updateAndGet(change), Instant.now()));
    }

    private static ApiServer.Clients clients(ServerServiceDefinition control, Access access) {
        return new ApiServer.Clients(
                List.of(control, access.guarded(ProtoReflectionServiceV1.newInstance())),
                access.grpc(),
                access.loopbackOnly() ? ApiServer.Reach.LOOPBACK : ApiServer.Reach.CONTROL_AND_LOOPBACK);
    }

    private Doctor.Places places(Access access, PeerAccess peers) {
        List<Attachment> attachments = Stream.concat(
                        Stream.of(settings.uplink()), settings.segments().values().stream())
                .toList();
        // An operator is waiting for the response, so a slower switch counts as unreachable.
        var bridge = new OvsBridge(
                configuration.ovs().rundir(),
                configuration.ovs().bridge(),
                Duration.ofSeconds(1),
                Duration.ofSeconds(1));
        return new Doctor.Places(
                new TreeSet<>(
                        attachments.stream().map(Attachment::interfaceName).toList()),
                configuration.heardPorts(),
                configuration.dataplane().takesByPacketSocket() ? configuration.networkPorts() : new TreeSet<>(),
                configuration.data(),
                configuration.announce().birdSocket(),
                configuration.announce().lease(),
                ConntrackSysctl.ROOT,
                configuration.dataplane().datapathType() == DatapathType.SYSTEM
                        ? List.of(ConntrackSysctl.values())
                        : List.of(),
                () -> configuration.dataplane().datapathType() == DatapathType.SYSTEM && KernelDatapath.unheard(),
                () -> DataplaneCheck.differences(configuration, DatapathForm.read(bridge)),
                () -> ZoneConflicts.find(bridge, configuration.dataplane()),
                certificates::get,
                access::strangers,
                () -> Stream.concat(access.readableSecrets().stream(), peers.readableSecrets().stream())
                        .distinct()
                        .toList(),
                programVersion());
    }

    private static String programVersion() {
        return Main.version().orElse("");
    }

    private NodeTrace traced(PacketTracing tracing, TracedPacket packet) {
        return TraceCodec.toWire(
                tracing.trace(TraceCodec.fromWire(packet)),
                watch.current().cluster().model());
    }

    private EffectPerformer.Ports ports(
            GenerationLog log,
            PeerLinks links,
            PeerAccess peers,
            Datapath datapath,
            NodeMeters meters,
            KernelNetwork kernel,
            NeighbourWatch neighbours) {
        var exports = new BirdExports(
                configuration.announce().birdSocket(), configuration.announce().vips());
        return new EffectPerformer.Ports(
                meters.timing(new Prober()::probe),
                new PathLook(Node::hasNeighbour)::look,
                gossip -> links.send(gossip.to(), gossip.message()),
                log,
                datapath,
                () -> {
                    // BIRD first: it may be slow, and the kernel's neighbour entries must be fresh.
                    var routes = exports.read();
                    return kernel.get().map(view -> view.withRoutes(routes));
                },
                neighbours::ask,
                kernel::correct,
                kernel::join,
                new BirdAnnouncer(
                        configuration.announce().birdSocket(),
                        configuration.announce().vips(),
                        configuration.announce().lease()),
                _ -> connect(links, peers));
    }

    /** Connects to the membership in the current state, which may be newer than that of the effect. */
    private void connect(PeerLinks links, PeerAccess peers) {
        Roster roster = watch.current().settings().roster();
        peers.follow(configuration.logPorts(roster));
        links.follow(configuration.peerPorts(roster));
    }

    /** Stops a node that was removed. After a restart it waits to be added again. */
    private void removed(String reason) {
        try {
            LogFolder.leave(configuration.raft().directory());
        } catch (IOException e) {
            LOG.warn("cannot record that this node was removed; it will have to detect that again after a restart", e);
        }
        end.set(Optional.of(new LogEnd(LogFault.OTHER, reason)));
        loopThread.interrupt();
    }

    /** Gossips the failure and stops the node, which would otherwise look alive with a closed Raft log. */
    private void failed(LogFault fault, String reason) {
        inbox.deliver(new NodeEvent.LogFailed(reason));
        end.set(Optional.of(new LogEnd(fault, reason)));
        Thread.ofVirtual().name("farewell").start(() -> {
            LockSupport.parkNanos(FAREWELL.toNanos());
            loopThread.interrupt();
        });
    }

    private static Attempt<Boolean> hasNeighbour(IpAddress address) {
        try {
            return new Attempt.Made<>(Neighbours.has(address));
        } catch (LinuxException e) {
            return new Attempt.NotMade<>("cannot read the kernel's neighbour table: " + e.getMessage());
        }
    }

    private void fromLog(LogEvent event) {
        switch (event) {
            case LogEvent.Advanced(long index, var state) -> {
                formerNodes.applied(state.nodes());
                inbox.deliver(new NodeEvent.LogAdvanced(index, state));
                journal.advanced(index, state);
            }
            case LogEvent.LeadershipChanged(var leadership) ->
                inbox.deliver(new NodeEvent.LeadershipChanged(leadership));
            case LogEvent.DiskPaced(var pace) -> inbox.deliver(new NodeEvent.DiskPaced(pace));
            case LogEvent.Failed(LogFault fault, String reason) ->
                RemovalWatch.objection(watch.current()).ifPresentOrElse(this::removed, () -> failed(fault, reason));
        }
    }

    private static MonotonicTime now() {
        return new MonotonicTime(BootTime.nanos());
    }
}
