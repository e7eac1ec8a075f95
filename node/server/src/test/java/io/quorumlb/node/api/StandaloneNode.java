package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.LogCondition;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.StateDigest;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.api.write.LinkProbe;
import io.quorumlb.node.connection.TestChannels;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.report.state.CommittedDigest;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.PeerEndpoint;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerStatistics;
import io.quorumlb.node.peer.ScriptedLog;
import io.quorumlb.node.peer.SourceNatTable;
import io.quorumlb.node.shell.Inbox;
import io.quorumlb.node.shell.NodeLoop;
import io.quorumlb.node.shell.PacketTracing;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.node.state.ReportedRevision;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.tls.CertificateInstaller;
import io.quorumlb.node.traffic.TrafficReporter;
import io.quorumlb.node.wire.TraceCodec;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.GetMembershipResponse;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.NodeTrafficQuery;
import io.quorumlb.proto.v1.NodeTrafficReport;
import io.quorumlb.proto.v1.ProbeAddressesResponse;
import io.quorumlb.proto.v1.TracedPacket;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * A node with the real loop, core, servers and state machine but a fake environment: its Raft log commits immediately,
 * its switch is a map, and the test scripts its probe results.
 */
final class StandaloneNode implements AutoCloseable {
    static final NodeId N1 = new NodeId("n1");
    static final NodeId N2 = new NodeId("n2");
    static final NodeId N3 = new NodeId("n3");
    private static final MacAddress MAC = MacAddress.parse("02:00:00:00:00:01");
    private static final Ipv4Address NEXT_HOP = Ipv4Address.parse("10.10.0.1");

    final ScriptedLog log = new ScriptedLog();
    final StateWatch watch;
    final ChangeJournal journal = new ChangeJournal();
    final ApiServer server;
    final ManagedChannel channel;
    volatile boolean membersAnswer = true;

    /** Whether its proposals get the time, as in a real Raft log. */
    volatile boolean timestamps;

    /** The start of ADDRESS:PORT of those that do not, whatever the others do. */
    volatile String silentMember = "";

    /** A port on which no member answers; 0 for none. */
    volatile int silentPort;

    /** What its switch does with a packet. */
    volatile PacketTracing.Tracer question = PacketPath::predicted;

    /** What it finds around itself. */
    volatile Examination examination = Examination.newBuilder()
            .setNode("n1")
            .setAnswered(true)
            .setWallMillis(System.currentTimeMillis())
            .build();

    /** The responses to its ARP probes. */
    volatile LinkProbe probe = LinkProbe.NONE;

    /** The traffic that it reports. */
    volatile TrafficReporter traffic = TrafficReporter.NONE;

    /** Follows {@link #traffic}. */
    final TrafficReporter reporter = new TrafficReporter() {
        @Override
        public NodeTrafficReport report(NodeTrafficQuery query) {
            return traffic.report(query);
        }

        @Override
        public boolean isSimulated() {
            return traffic.isSimulated();
        }
    };

    final PeerLinks links;
    final ControlEndpoint control;
    private final PacketTracing tracing;
    private final Inbox inbox = new Inbox();
    private final Thread loop;
    private final SortedMap<FlowKey, InstalledFlow> flows = new TreeMap<>();
    private final SortedMap<Integer, Group> groups = new TreeMap<>();
    private ClusterState cluster;
    private long index;

    private StandaloneNode(List<NodeId> voters, SortedMap<NodeId, InetSocketAddress> peers, ClusterState initial)
            throws IOException {
        // The level and the slot function are settled, so the node proposes neither between a test's writes.
        NodeSettings settings = settings(voters).withFeatureLevel(initial.featureLevel());
        cluster = initial.with(SlotFunction.MULTIPATH);
        inbox.deliver(new NodeEvent.LogAdvanced(index, cluster));
        journal.advanced(index, cluster);
        watch = new StateWatch(NodeState.initial(settings, new MonotonicTime(System.nanoTime())));
        tracing = new PacketTracing(watch, (intent, tuple) -> question.trace(intent, tuple));
        log.answer(this::commit);
        PeerStatistics counters = new PeerStatistics(_ -> {});
        links = new PeerLinks(settings, peers, _ -> InsecureChannelCredentials.create(), counters, System::nanoTime);
        control = new ControlEndpoint(
                watch,
                log,
                links,
                journal,
                ReportedRevision.inMemory(),
                reporter,
                this::traced,
                List::of,
                () -> examination,
                System::nanoTime,
                requests -> probe.send(requests),
                SourceNatTable.NONE,
                CertificateInstaller.NONE,
                inbox::deliver,
                new SecureRandom());
        server = ApiServer.start(
                new ApiServer.Addresses(InetAddress.ofLiteral("127.0.0.3"), 0, 0),
                open(control),
                new ApiServer.PeerConfig(
                        new PeerEndpoint(
                                () -> settings,
                                (_, _) -> {},
                                log,
                                links.relayCalls(),
                                _ -> NodeCounters.getDefaultInstance(),
                                TrafficReporter.NONE,
                                _ -> NodeTrace.getDefaultInstance(),
                                _ -> NodeProbes.getDefaultInstance(),
                                List::of,
                                () -> examination,
                                GetMembershipResponse::getDefaultInstance,
                                counters,
                                (_, response) -> response.onCompleted(),
                                SourceNatTable.NONE,
                                _ -> ProbeAddressesResponse.getDefaultInstance(),
                                CertificateInstaller.NONE),
                        InsecureServerCredentials.create()),
                watch,
                NodeState::ready);
        loop = Thread.ofVirtual().start(this::run);
        Await.until(
                "the node has its initial state",
                () -> watch.current().cluster().featureLevel() == initial.featureLevel());
        channel = TestChannels.to(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.3"), server.apiPort()))
                .build();
    }

    /** Clients without TLS, who may do everything. */
    static ApiServer.ClientConfig open(ControlEndpoint control) {
        return new ApiServer.ClientConfig(
                List.of(
                        control.bindService(),
                        ProtoReflectionServiceV1.newInstance().bindService()),
                InsecureServerCredentials.create(),
                ApiServer.BindScope.CONTROL_AND_LOOPBACK);
    }

    /** A cluster of one: it is its own majority. */
    static StandaloneNode leading() throws IOException {
        return leading(TestStates.latest());
    }

    /** Like {@link #leading()}, from one of the {@link TestStates}. The node supports no higher level. */
    static StandaloneNode leading(ClusterState initial) throws IOException {
        StandaloneNode node = new StandaloneNode(List.of(N1), new TreeMap<>(), initial);
        node.inbox.deliver(new NodeEvent.LeadershipChanged(new Leadership.Leading(1)));
        // Writes are validated against the node's own addresses.
        Await.until(
                "the node has read its network",
                () -> node.watch.current().network().view().isPresent());
        return node;
    }

    /** One of three, of which it can reach those whose addresses are given. */
    static StandaloneNode ofThree(Leadership leadership, SortedMap<NodeId, InetSocketAddress> peers)
            throws IOException {
        StandaloneNode node = new StandaloneNode(List.of(N1, N2, N3), peers, TestStates.latest());
        node.inbox.deliver(new NodeEvent.LeadershipChanged(leadership));
        return node;
    }

    /** Returns a node that commits nothing by itself. A leader would, for example, return a node to service. */
    static StandaloneNode following() throws IOException {
        return ofThree(new Leadership.Following(1, N2), new TreeMap<>());
    }

    /** Returns the leader of two nodes, which cannot reach the other. */
    static StandaloneNode ofTwo() throws IOException {
        StandaloneNode node = new StandaloneNode(List.of(N1, N2), new TreeMap<>(), TestStates.latest());
        node.hear(new Leadership.Leading(1));
        return node;
    }

    ControlServiceGrpc.ControlServiceBlockingStub api() {
        return ControlServiceGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    /** Tells the node who leads now. */
    void hear(Leadership leadership) {
        inbox.deliver(new NodeEvent.LeadershipChanged(leadership));
    }

    /** Gives its Raft log a problem. */
    void report(LogCondition condition) throws InterruptedException {
        inbox.deliver(new NodeEvent.LogConditionChanged(condition, "reported by a test"));
        assertTrue(
                watch.await(state -> state.log().health().conditions().containsKey(condition), Duration.ofSeconds(60)));
    }

    /** Turns its link to segment p2 into one that it shares with its host. */
    void shareSegment() throws InterruptedException {
        var shared = new TreeMap<>(Map.of("p2", new Attachment("x-p2", "p2", true)));
        inbox.deliver(new NodeEvent.AttachmentsChanged(shared));
        assertTrue(watch.await(state -> state.settings().segments().equals(shared), Duration.ofSeconds(60)));
    }

    /** Tells the node what another one says. */
    void hear(NodeId from, GossipMessage message) {
        inbox.deliver(new NodeEvent.GossipReceived(from, message));
    }

    /** Applies the command as the cluster's log would. */
    synchronized ProposeOutcome commit(Command command) {
        ApplyResult applied = StateMachine.apply(cluster, command);
        cluster = applied.state();
        index++;
        inbox.deliver(new NodeEvent.LogAdvanced(index, cluster));
        journal.advanced(index, cluster);
        return new ProposeOutcome.Committed(applied.outcome());
    }

    private NodeTrace traced(TracedPacket packet) {
        return TraceCodec.toWire(tracing.trace(TraceCodec.fromWire(packet)), watch.current());
    }

    private void run() {
        try {
            new NodeLoop(inbox, watch, this::perform, _ -> {}, System::nanoTime).run();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void perform(NodeEffect effect) {
        switch (effect) {
            case NodeEffect.Probe(var target) -> {
                boolean answers = membersAnswer
                        && target.key().port() != silentPort
                        && (silentMember.isEmpty() || !target.key().toString().startsWith(silentMember));
                inbox.deliver(new NodeEvent.ProbeFinished(
                        target.memberId(),
                        target.number(),
                        answers ? new ProbeResult(true, "200").withLatency(1) : new ProbeResult(false, "silent")));
            }
            case NodeEffect.Propose(var command) -> {
                ProposeOutcome outcome = commit(timestamps ? command.proposedAt(System.currentTimeMillis()) : command);
                inbox.deliver(new NodeEvent.ProposalFinished(command, outcome));
            }
            case NodeEffect.TransferLeadership _, NodeEffect.PullTable _ -> {
                // There is nobody else.
            }
            case NodeEffect.WriteLease write -> inbox.deliver(new NodeEvent.LeaseWritten(write.number(), ""));
            case NodeEffect.ConfirmLease(long number) -> inbox.deliver(new NodeEvent.LeaseConfirmed(number, true));
            case NodeEffect.ReadBarrier _ -> inbox.deliver(new NodeEvent.BarrierFinished(true));
            case NodeEffect.ReadSwitch _ -> inbox.deliver(new NodeEvent.SwitchRead(snapshot(), 0));
            case NodeEffect.ReadPools(var pools) ->
                inbox.deliver(new NodeEvent.PoolsRead(pools, snapshot().only(pools), 0));
            case NodeEffect.ChangeSwitch(FlowDelta delta) -> {
                delta.add().forEach(flow -> flows.put(flow.key(), new InstalledFlow(flow, 0, 0)));
                delta.delete().forEach(flows::remove);
                delta.putGroups().forEach(group -> groups.put(group.id(), group));
                delta.deleteGroups().forEach(groups::remove);
                inbox.deliver(new NodeEvent.SwitchChanged());
            }
            case NodeEffect.ComputeStateDigest(long index, var committed) ->
                inbox.deliver(new NodeEvent.StateDigestComputed(new CommittedDigest(index, StateDigest.of(committed))));
            case NodeEffect.TakeFingerprint(long number, var _, var _) ->
                inbox.deliver(new NodeEvent.FingerprintTaken(number, Fingerprint.predicted()));
            case NodeEffect.ReadNetwork _ -> inbox.deliver(new NodeEvent.NetworkRead(network()));
            case NodeEffect.Announce _ -> inbox.deliver(new NodeEvent.AnnouncementRead(true, ""));
            case NodeEffect.KeepAnnounced _, NodeEffect.RestoreAnnounced _ ->
                inbox.deliver(new NodeEvent.AnnouncementRead(false, ""));
            case NodeEffect.Withdraw _ -> inbox.deliver(new NodeEvent.AnnouncementRead(false, ""));
            case NodeEffect.Gossip _,
                    NodeEffect.LogEvent _,
                    NodeEffect.SendFrames _,
                    NodeEffect.CheckPaths _,
                    NodeEffect.SendEchoes _,
                    NodeEffect.SendRoutedEchoes _,
                    NodeEffect.RespondProvisionally _,
                    NodeEffect.RecordLeaderContact _,
                    NodeEffect.ForgetLeaderContact _,
                    NodeEffect.ResolveName _,
                    NodeEffect.SendWebhook _,
                    NodeEffect.ObserveStatus _,
                    NodeEffect.RebuildFlows _,
                    NodeEffect.ConnectNodes _,
                    NodeEffect.ProbePeerPath _,
                    NodeEffect.ResolveNeighbours _,
                    NodeEffect.CorrectNeighbour _,
                    NodeEffect.JoinGroups _,
                    NodeEffect.RedirectAddresses _ -> {
                // Nobody listens.
            }
        }
    }

    private SwitchSnapshot snapshot() {
        SortedMap<String, SwitchPort> ports = new TreeMap<>();
        for (String name : List.of("x-uplink", "uplink", "x-p2", "p2", LeaseUpdate.SWITCH_PORT)) {
            ports.put(name, new SwitchPort(ports.size() + 1, name, MAC));
        }
        return new SwitchSnapshot(FlowMap.of(flows), List.of(), ports, groups);
    }

    private static NetworkView network() {
        SortedMap<String, InterfaceAddress> interfaces = new TreeMap<>();
        interfaces.put("uplink", new InterfaceAddress(Ipv4Address.parse("10.10.0.11"), MAC));
        interfaces.put("p2", new InterfaceAddress(Ipv4Address.parse("10.20.0.251"), MAC));
        SortedMap<String, SortedMap<IpAddress, MacAddress>> neighbours = new TreeMap<>();
        SortedMap<IpAddress, MacAddress> members = new TreeMap<>();
        members.put(Ipv4Address.parse("10.20.0.2"), MacAddress.parse("02:00:00:00:02:02"));
        members.put(Ipv4Address.parse("10.20.0.3"), MacAddress.parse("02:00:00:00:02:03"));
        neighbours.put("p2", members);
        SortedMap<IpAddress, MacAddress> routers = new TreeMap<>();
        routers.put(NEXT_HOP, MAC);
        neighbours.put("uplink", routers);
        return new NetworkView(interfaces, neighbours);
    }

    static NodeSettings settings(List<NodeId> voters) {
        SortedMap<String, Attachment> segments = new TreeMap<>();
        segments.put("p2", new Attachment("x-p2", "p2"));
        return new NodeSettings(
                "site",
                N1,
                new TreeSet<>(voters),
                1,
                new Attachment("x-uplink", "uplink"),
                new TreeMap<>(Map.of(IpFamily.IPV4, NEXT_HOP)),
                segments);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.close();
        links.close();
        loop.interrupt();
    }
}
