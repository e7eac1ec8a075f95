package io.quorumlb.node.runtime;

import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.raft.RaftStartException;
import io.quorumlb.consensus.raft.RatisLog;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.system.BootTime;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.node.announce.Announcer;
import io.quorumlb.node.announce.BirdAnnouncer;
import io.quorumlb.node.announce.BirdExports;
import io.quorumlb.node.announce.NoAnnouncer;
import io.quorumlb.node.api.write.FencedLog;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.contest.ContestedSettings;
import io.quorumlb.node.core.forwarding.ClientRateDemand;
import io.quorumlb.node.core.forwarding.LeaseIntent;
import io.quorumlb.node.core.forwarding.TunnelIntents;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.query.RequiredTimeouts;
import io.quorumlb.node.core.sourcenat.NodeSourceNatRules;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.TrafficTimers;
import io.quorumlb.node.doctor.ConnectionTableFindings;
import io.quorumlb.node.doctor.Doctor;
import io.quorumlb.node.doctor.KernelLimitFindings;
import io.quorumlb.node.doctor.LinkFirewallCheck;
import io.quorumlb.node.doctor.MembershipFindings;
import io.quorumlb.node.doctor.NftablesFindings;
import io.quorumlb.node.doctor.RoutedPathCheck;
import io.quorumlb.node.doctor.SourcePortFindings;
import io.quorumlb.node.limits.KernelLimits;
import io.quorumlb.node.peer.SourceNatTable;
import io.quorumlb.node.peer.TableReceiver;
import io.quorumlb.node.probe.DatapathProbe;
import io.quorumlb.node.probe.LinkEchoes;
import io.quorumlb.node.probe.NeighbourOverflow;
import io.quorumlb.node.probe.Prober;
import io.quorumlb.node.setup.FilterPair;
import io.quorumlb.node.setup.FilterPairReconciler;
import io.quorumlb.node.setup.FilterPairReconciler.Demand;
import io.quorumlb.node.setup.NetworkReconciler;
import io.quorumlb.node.setup.SavedRuleset;
import io.quorumlb.node.shell.EffectPerformer;
import io.quorumlb.node.shell.TakeoverPort;
import io.quorumlb.node.state.LeaderContact;
import io.quorumlb.node.telemetry.NodeMeters;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.install.BridgeTypes;
import io.quorumlb.ovs.install.CookieOwner;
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
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.sourcenat.port.PortSupply;
import io.quorumlb.ovs.sourcenat.port.SourcePortThread;
import io.quorumlb.proto.v1.Examination;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Connects a {@link Controller} to this host's switch, network and BIRD. The switch is read and the Raft log is opened
 * on other threads meanwhile, so everything that needs neither comes first.
 */
final class Forwarder {
    private static final Duration DATABASE_SILENCE_MAX = Duration.ofSeconds(10);

    private final NodeContext node;
    private final NodeConfiguration configuration;
    private final ContestedSettings contested = new ContestedSettings();
    private final LinkEchoes echoes = new LinkEchoes();
    private final NodeSettings settings;
    private final Controller controller;

    Forwarder(NodeContext node) {
        this.node = node;
        this.configuration = node.configuration;
        this.settings = node.settings;
        this.controller = node.controller;
    }

    /** Runs the node on the calling thread until that is interrupted. */
    void run() throws IOException, InterruptedException, RaftStartException {
        var bridge =
                new OvsBridge(configuration.ovs().rundir(), configuration.ovs().bridge());
        try (var limits = KernelLimits.start(
                        configuration.dataplane().datapathType(),
                        () -> LimitDemands.of(controller.state()),
                        contested);
                var reconciler = NetworkReconciler.start(
                        configuration.network(),
                        configuration.dataplane().conntrackZones(),
                        () -> RequiredTimeouts.of(controller.state().cluster()),
                        () -> TunnelIntents.missingPorts(controller.state()),
                        contested);
                var clientRates = FilterPairReconciler.start(
                        FilterPair.CLIENT_RATE, configuration.network(), this::clientRateDemand, contested);
                var leaseGate = FilterPairReconciler.start(
                        FilterPair.LEASE, configuration.network(), this::leaseGateDemand, contested);
                var marks = slotMarks();
                var datapath = new OvsDatapath(
                                bridge,
                                new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                                configuration.dataplane().conntrackZones(),
                                new SwitchWatcher(
                                        () -> controller.deliver(new NodeEvent.FlowsModified()),
                                        reason -> {
                                            reconciler.pollFaster();
                                            controller.deliver(new NodeEvent.SwitchLost(reason));
                                        },
                                        silence -> controller.deliver(new NodeEvent.SwitchSilenceChanged(silence)),
                                        () -> new TrafficTimers(controller
                                                        .state()
                                                        .cluster()
                                                        .failoverTime())
                                                .round()),
                                () -> controller.state().intent())
                        .beforeInstall(() -> {
                            reconciler.beforeInstall();
                            clientRates.beforeInstall();
                            leaseGate.beforeInstall();
                        })
                        .markedBy(marks);
                var _ = new SwitchPrefetch(datapath, settings);
                var credentials = new NodeCredentials(node);
                var cluster = new ClusterConnection(node, credentials.peers);
                var _ = DatabaseClient.open(
                        configuration.ovs().rundir().resolve("db.sock"),
                        configuration.ovs().bridge(),
                        DATABASE_SILENCE_MAX,
                        new DatabaseWatcher(
                                database -> controller.deliver(new NodeEvent.DatabaseRead(database)),
                                reason -> controller.deliver(new NodeEvent.DatabaseFailed(reason))));
                var sweep = SweepThread.start(datapath.connections(), controller::state);
                var connectionLog = LoggedPools.open(
                        configuration, () -> controller.state().cluster().model());
                var sourceNat =
                        new SourceNatController(controller, datapath.sourceNat(), cluster.links, connectionLog);
                var ports = SourcePortThread.start(
                        datapath.sourcePorts(),
                        () -> NodeSourceNatRules.of(controller.state()),
                        sourceNat::openConnections,
                        PortSupply::read);
                var doctor = Doctor.start(
                        controller::state,
                        DoctorInputs.of(node, credentials, reconciler),
                        InstantSource.system(),
                        BootTime::nanos);
                var _ = DataplaneCheck.start(configuration, bridge);
                var _ = new PortOffloads(configuration.networkPorts(), () -> BridgeTypes.read(bridge), contested)
                        .start()) {
            serve(
                    credentials,
                    cluster,
                    datapath,
                    sourceNat,
                    ports,
                    new PacketTracer(bridge),
                    () -> examineHost(doctor, limits, clientRates),
                    limits,
                    () -> sweep.extend(datapath.trackedConnections()));
        }
    }

    private void serve(
            NodeCredentials credentials,
            ClusterConnection cluster,
            OvsDatapath datapath,
            SourceNatController sourceNat,
            SourcePortThread sourcePorts,
            PacketTracer tracer,
            Supplier<Examination> host,
            KernelLimits limits,
            Supplier<TrackedConnections> tracked)
            throws IOException, InterruptedException, RaftStartException {
        List<String> interfaces =
                settings.attachments().stream().map(Attachment::interfaceName).toList();
        var kernel = new KernelNetwork(
                interfaces, configuration.sharedLinks(), configuration.data(), limits::onGroupRejected, contested);
        var contact = new LeaderContact(node.raft.groupDirectory());
        contact.read()
                .ifPresent(
                        at -> controller.deliver(new NodeEvent.LeaderContactRead(Duration.between(at, Instant.now()))));
        try (kernel;
                echoes;
                var takeover = new HostTakeover(datapath, contact);
                var meters = controller
                        .meters(
                                configuration.data(),
                                new Controller.AdapterCounters(
                                        datapath::rejections, datapath::errorsForwarded, tracked, cluster::figures))
                        .withKernelLimits(limits::statuses)
                        .withSourcePorts(() -> sourcePorts.status().usage());
                var neighbours = NeighbourResolver.start(
                        interfaces,
                        updates -> controller.deliver(new NodeEvent.NeighbourUpdates(updates)),
                        sourceNat::onNeighbourMoved,
                        kernel::logWatchState)) {
            RatisLog log = cluster.awaitLog();
            var linkFirewall = new LinkFirewallCheck(configuration.sharedLinks());
            var routedPaths = new RoutedPathCheck(controller::state, controller::now);
            Supplier<Examination> examiner = () -> ConnectionTableFindings.extend(
                    MembershipFindings.extend(
                            linkFirewall.extend(
                                    SourcePortFindings.extend(routedPaths.extend(host.get()), sourcePorts.status()),
                                    controller.state(),
                                    configuration.peerAddresses(
                                            controller.state().settings().membership())),
                            controller.state(),
                            log.members(),
                            controller.now()),
                    tracked.get().fullest());
            var fenced = new FencedLog(log, controller::state);
            Controller.Endpoints endpoints = controller.endpoints(
                    fenced,
                    cluster.links,
                    credentials.clients,
                    datapath.connections(),
                    sourceNat.table(),
                    tracer::trace,
                    examiner,
                    _ -> true,
                    new KernelLinkProbe(),
                    credentials.installer);

            try (var performer = controller.performer(ports(
                    fenced, cluster, datapath, sourceNat.table(), meters, kernel, limits, neighbours, takeover))) {
                new NodeServer(node, credentials, log).serve(endpoints, fenced, meters, performer, sourceNat::onStep);
            }
        }
    }

    private Examination examineHost(Doctor doctor, KernelLimits limits, FilterPairReconciler clientRates) {
        return NftablesFindings.extend(
                KernelLimitFindings.extend(doctor.examine(), limits.statuses(), contested.problems()),
                SavedRuleset.copiesAtBoot(),
                clientRates.error());
    }

    private Demand clientRateDemand() {
        NodeState state = controller.state();
        if (ClientRateDemand.isNeeded(state)) {
            return ClientRateDemand.lacksPorts(state) ? Demand.PORTS_MISSING : Demand.NEEDED;
        }
        return ClientRateDemand.hasUnusedPorts(state) ? Demand.UNUSED : Demand.NONE;
    }

    /** A restarted controller leaves the gate alone until it has verified the flows of the current configuration. */
    private Demand leaseGateDemand() {
        NodeState state = controller.state();
        boolean present = LeaseIntent.hasPort(state.datapath());
        if (LeaseIntent.isNeeded(state.cluster(), state.datapath())) {
            return present || state.datapath().snapshot().isEmpty() ? Demand.NEEDED : Demand.PORTS_MISSING;
        }
        boolean unused = present
                && state.log().caughtUp()
                && state.datapath()
                        .verified()
                        .filter(intent -> intent.pools().stream().noneMatch(ServedPool::singlePrimary))
                        .isPresent();
        return unused ? Demand.UNUSED : Demand.NONE;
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

    private EffectPerformer.Ports ports(
            ReplicatedLog log,
            ClusterConnection cluster,
            OvsDatapath datapath,
            SourceNatTable sourceNat,
            NodeMeters meters,
            KernelNetwork kernel,
            KernelLimits limits,
            NeighbourResolver neighbours,
            TakeoverPort takeover) {
        Optional<BirdExports> exports =
                configuration.announce().map(bird -> new BirdExports(bird.birdSocket(), bird.vips()));
        var prober = new Prober(configuration.probeCertificates());
        var peerProber = new DatapathProbe(Forwarder::hasNeighbour);
        var overflow = new NeighbourOverflow(KernelLimits::neighbourTable);
        return new EffectPerformer.Ports(
                meters.instrument(target -> {
                    limits.awaitRoomFor(controller.state().neighbours().byKey().size());
                    return overflow.probeMember(target, prober::probe);
                }),
                request -> overflow.probePeer(request, peerProber::probe),
                gossip -> cluster.links.send(gossip.to(), gossip.message()),
                log,
                datapath,
                () -> {
                    // BIRD first: it may be slow, and the kernel's neighbour entries must be fresh.
                    var routes = exports.map(BirdExports::read);
                    return kernel.get().map(view -> routes.map(view::withRoutes).orElse(view));
                },
                neighbours::sendRequests,
                kernel::updateNeighbours,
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
                _ -> cluster.connect(),
                new TableReceiver(cluster.links, datapath.connections(), sourceNat)::pull,
                request -> new NodeEvent.PathsChecked(datapath.pathChecker().check(request.zones(), request.checks())),
                echoes::send,
                takeover);
    }

    /** On a shared uplink BGP and BFD do not notice the end of the switch, so the watchdog needs its process ID. */
    private Optional<Path> switchPidFile() {
        return configuration.uplink().attachment().shared()
                ? Optional.of(configuration.ovs().rundir().resolve("ovs-vswitchd.pid"))
                : Optional.empty();
    }

    private static ProbeAttempt<Boolean> hasNeighbour(IpAddress address) {
        try {
            return new ProbeAttempt.Sent<>(Neighbours.has(address));
        } catch (LinuxException e) {
            return new ProbeAttempt.NotSent<>("cannot read the kernel's neighbour table: " + e.getMessage());
        }
    }
}
