package io.quorumlb.node.dev;

import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.access.ClientAccess;
import io.quorumlb.node.api.ApiServer;
import io.quorumlb.node.api.ControlEndpoint;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.doctor.Doctor;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.http.Pages;
import io.quorumlb.node.http.Request;
import io.quorumlb.node.http.Response;
import io.quorumlb.node.json.HostNames;
import io.quorumlb.node.json.JsonGateway;
import io.quorumlb.node.peer.PeerEndpoint;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerStatistics;
import io.quorumlb.node.shell.EffectPerformer;
import io.quorumlb.node.shell.Inbox;
import io.quorumlb.node.shell.NodeLoop;
import io.quorumlb.node.shell.PacketTracing;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.webui.WebUi;
import io.quorumlb.node.wire.CountersCodec;
import io.quorumlb.node.wire.MembershipCodec;
import io.quorumlb.node.wire.ProbesCodec;
import io.quorumlb.node.wire.TraceCodec;
import io.quorumlb.proto.v1.DevServiceGrpc;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.TracedPacket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a dev node's controller: the production components, connected to a simulated switch, network and Raft log.
 */
final class DevController implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DevController.class);
    private static final Ipv4Address LOOPBACK = Ipv4Address.parse("127.0.0.1");

    private final DevNode node;
    private final NodeSettings settings;
    private final Inbox inbox = new Inbox();
    private final StateWatch watch;
    private final ChangeJournal journal = new ChangeJournal();
    private final PeerStatistics peerCounters = new PeerStatistics(_ -> {});

    /** The open components, closed in reverse order. */
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    private DevController(DevNode node, NodeSettings settings) {
        this.node = node;
        this.settings = settings;
        this.watch = new StateWatch(NodeState.initial(settings, now()));
    }

    /**
     * Starts a node's controller.
     *
     * @param settings with a higher incarnation than at any earlier start of this node
     * @throws IOException if a port cannot be opened; all ports are closed then
     */
    static DevController start(DevNode node, NodeSettings settings) throws IOException {
        var running = new DevController(node, settings);
        try {
            running.open();
            return running;
        } catch (IOException e) {
            running.close();
            throw e;
        }
    }

    private <C extends AutoCloseable> C opened(C part) {
        open.push(part);
        return part;
    }

    private void open() throws IOException {
        ClientAccess access = opened(ClientAccess.open(new AccessSettings.Loopback(), settings.self(), _ -> {}));
        ReplicatedLog log = opened(node.logs().open(settings.self(), this::onLogEvent));
        PeerLinks links = opened(new PeerLinks(
                settings, peers(), _ -> InsecureChannelCredentials.create(), peerCounters, System::nanoTime));
        EffectPerformer performer = opened(new EffectPerformer(ports(log, links), inbox::deliver));
        DevMeters meters = opened(new DevMeters(watch, inbox, peerCounters, performer));
        var tracing = new PacketTracing(watch, (intent, tuple) -> DevTrace.of(node.devSwitch(), intent, tuple));
        ServerServiceDefinition control = ServerInterceptors.intercept(
                access.guarded(new ControlEndpoint(
                        watch,
                        log,
                        links,
                        journal,
                        packet -> trace(tracing, packet),
                        access::rejectedCalls,
                        this::examine,
                        System::nanoTime)),
                node.freezeGate());
        ServerServiceDefinition dev = access.guarded(node.service());
        opened(ApiServer.start(
                new ApiServer.Addresses(
                        InetAddress.ofLiteral(LOOPBACK.toString()),
                        node.ports().api(node.number()),
                        node.ports().peer(node.number())),
                new ApiServer.ClientConfig(
                        List.of(control, dev, access.guarded(ProtoReflectionServiceV1.newInstance())),
                        InsecureServerCredentials.create(),
                        ApiServer.BindScope.LOOPBACK),
                new ApiServer.PeerConfig(
                        new PeerEndpoint(
                                () -> settings,
                                this::onGossip,
                                log,
                                links.relayCalls(),
                                wanted -> CountersCodec.toWire(watch.current(), wanted, now()),
                                packet -> trace(tracing, packet),
                                member -> ProbesCodec.toWire(watch.current(), member, now()),
                                access::rejectedCalls,
                                this::examine,
                                () -> MembershipCodec.toWire(watch.current()),
                                peerCounters),
                        InsecureServerCredentials.create()),
                watch,
                NodeState::ready));
        var loopback = new TreeSet<>(List.of(LOOPBACK));
        opened(HttpEndpoint.start(loopback, node.ports().json(node.number()), json(control, dev)));
        opened(HttpEndpoint.start(
                loopback,
                node.ports().http(node.number()),
                new Pages(
                        meters::scrape,
                        () -> Optional.of(watch.current().notReadyReason()).filter(reason -> !reason.isEmpty()))));
        // Opening the components is slow, and the loop must not mistake that for a pause.
        watch.publish(NodeState.initial(settings, now()));
        var loop = new NodeLoop(inbox, watch, frozen(performer), meters::stepTook, System::nanoTime);
        Thread thread =
                Thread.ofPlatform().daemon().name("loop-" + settings.self()).start(() -> run(loop));
        opened(thread::interrupt);
    }

    private void run(NodeLoop loop) {
        try {
            loop.run();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("node {} stopped after an internal error", settings.self(), e);
        }
    }

    private Consumer<NodeEffect> frozen(EffectPerformer performer) {
        return effect -> {
            node.freezeGate().awaitThaw();
            performer.accept(effect);
        };
    }

    private Function<Request, Response> json(ServerServiceDefinition control, ServerServiceDefinition dev) {
        var names = new HostNames(new TreeSet<>(), HostNames.UnknownNames.REJECTED);
        var page = new WebUi(new JsonGateway(control, names));
        var faults = new JsonGateway(dev, names);
        return request -> {
            if (request.path().startsWith("/" + DevServiceGrpc.SERVICE_NAME + "/")) {
                return faults.apply(request);
            }
            node.freezeGate().awaitThaw();
            return page.apply(request);
        };
    }

    private SortedMap<NodeId, InetSocketAddress> peers() {
        SortedMap<NodeId, InetSocketAddress> addresses = new TreeMap<>();
        int number = 0;
        for (NodeId id : settings.nodes()) {
            number++;
            addresses.put(
                    id,
                    new InetSocketAddress(
                            InetAddress.ofLiteral(LOOPBACK.toString()),
                            node.ports().peer(number)));
        }
        return addresses;
    }

    private void onLogEvent(LogEvent event) {
        switch (event) {
            case LogEvent.Advanced(long index, var state) -> {
                // Attach to new segments first, so that the node can reach their members.
                node.network()
                        .update(state.model())
                        .ifPresent(segments -> inbox.deliver(new NodeEvent.AttachmentsChanged(segments)));
                inbox.deliver(new NodeEvent.LogAdvanced(index, state));
                journal.advanced(index, state);
            }
            case LogEvent.LeadershipChanged(var leadership) ->
                inbox.deliver(new NodeEvent.LeadershipChanged(leadership));
            case LogEvent.DiskLatencyChanged(var pace) -> inbox.deliver(new NodeEvent.DiskSpeedChanged(pace));
            case LogEvent.Failed(var _, String reason) -> throw new IllegalStateException("the log failed: " + reason);
        }
    }

    private void onGossip(NodeId from, GossipMessage message) {
        if (!node.faults().partitioned(from, settings.self())) {
            inbox.deliver(new NodeEvent.GossipReceived(from, message));
        }
    }

    private EffectPerformer.Ports ports(ReplicatedLog log, PeerLinks links) {
        var prober = new DevProber(
                settings.self(), node.faults(), () -> watch.current().cluster().model());
        return new EffectPerformer.Ports(
                prober::probe,
                look -> new ProbeAttempt.Sent<>(node.reaches(look.node())),
                gossip -> links.send(gossip.to(), gossip.message()),
                log,
                node.devSwitch(),
                () -> Optional.of(node.network().view()),
                questions -> {
                    inbox.deliver(new NodeEvent.NeighbourUpdates(node.network().resolve(questions)));
                    return List.of();
                },
                _ -> {},
                _ -> {},
                new DevAnnouncer(),
                _ -> {});
    }

    private NodeTrace trace(PacketTracing tracing, TracedPacket packet) {
        return TraceCodec.toWire(
                tracing.trace(TraceCodec.fromWire(packet)),
                watch.current().cluster().model());
    }

    private Examination examine() {
        return Doctor.examineStateOnly(watch.current(), now());
    }

    private static MonotonicTime now() {
        return new MonotonicTime(System.nanoTime());
    }

    /** Delivers an event to the node's loop. */
    void deliver(NodeEvent event) {
        inbox.deliver(event);
    }

    /** Returns the node's state. */
    StateWatch watch() {
        return watch;
    }

    @Override
    public void close() {
        while (!open.isEmpty()) {
            try {
                open.pop().close();
            } catch (Exception e) {
                LOG.warn("node {} did not stop cleanly: {}", settings.self(), e.toString());
            }
        }
    }
}
