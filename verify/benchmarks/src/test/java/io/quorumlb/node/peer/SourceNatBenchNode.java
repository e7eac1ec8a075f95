package io.quorumlb.node.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.GarbageCollectionNotificationInfo;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.consensus.model.PoolTimeout;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.conntrack.ConntrackSockets;
import io.quorumlb.linux.network.LoopbackVips;
import io.quorumlb.linux.network.PolicyRouting;
import io.quorumlb.linux.nftables.SlotMarkRule;
import io.quorumlb.linux.redirect.SharedInterface;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.LocalVip;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.net.VipRouting;
import io.quorumlb.node.access.TestCa;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.tls.CertificateInstaller;
import io.quorumlb.node.tls.RenewalStore;
import io.quorumlb.node.traffic.TrafficReporter;
import io.quorumlb.ovs.connection.EntryCounts;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.Sweep;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.SilentSwitch;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.sourcenat.NatReplicator;
import io.quorumlb.ovs.sourcenat.SourceNatThread;
import io.quorumlb.ovs.sourcenat.log.ConnectionLog;
import io.quorumlb.ovs.sourcenat.log.LoggedServices;
import io.quorumlb.ovs.sourcenat.log.RotatedFile;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.GetMembershipResponse;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.NodeProbes;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.ProbeAddressesResponse;
import io.quorumlb.verify.bench.KernelBenchIntent;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.management.NotificationEmitter;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;

/**
 * The source NAT part of a controller, for {@code bench-kernel}: its thread, and its links to two peers with TLS. It
 * reads one command per line, and responds with {@code result NUMBER}.
 */
public final class SourceNatBenchNode {
    private static final List<NodeId> NODES = List.of(LoopbackPeer.N1, LoopbackPeer.N2, LoopbackPeer.N3);
    private static final SharedInterface LINK = new SharedInterface("eth0", "qlbh-lan", "segment");
    private static final int PEER_PORT = 7402;
    private static final int MEMBERS = 4;
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final ConntrackTimeouts TIMEOUTS = new ConntrackTimeouts(
            PoolTimeout.TCP_IDLE_DEFAULT.plus(Sweep.TCP_REFRESH),
            PoolTimeout.UDP_IDLE_DEFAULT.plus(Sweep.UDP_REFRESH),
            ConntrackTimeouts.MEMBER_TIME_WAIT);

    private static final LoggedServices LOGGED =
            LoggedServices.cached((_, member) -> Optional.of(new LoggedServices.Names("web", "web/be" + member)));

    private final SwitchIntent intent;
    private final PeerLinks links;
    private final NatReplicator replicator;
    private final SourceNatTable table;
    private final AtomicLong peakHeap = new AtomicLong();
    private final ConnectionLog log;
    private volatile Optional<LoggedServices> logged = Optional.empty();
    private int opened;

    private SourceNatBenchNode(Path certificates, int number, DatapathType datapath, SourceNatRules.Peer peerState)
            throws Exception {
        NodeId self = NODES.get(number - 1);
        NodeSettings settings = LoopbackPeer.settings(self);
        SortedMap<NodeId, InetSocketAddress> addresses = new TreeMap<>();
        SortedMap<String, SourceNatRules.Peer> peers = new TreeMap<>();
        for (NodeId node : NODES) {
            addresses.put(node, new InetSocketAddress("10.30.0." + (NODES.indexOf(node) + 1), PEER_PORT));
            peers.put(node.value(), peerState);
        }
        peers.remove(self.value());
        var tls = new PeerSettings(
                certificates.resolve(self.value() + ".crt"),
                certificates.resolve(self.value() + ".key"),
                certificates.resolve("ca.crt"),
                PeerTls.REQUIRE);
        PeerAccess access =
                PeerAccess.open(Optional.of(tls), self, new TreeSet<>(NODES), _ -> {}, _ -> {}, RenewalStore.NONE);
        var statistics = new PeerStatistics(_ -> {});
        links = new PeerLinks(settings, addresses, access::channelCredentials, statistics, System::nanoTime);
        intent = KernelBenchIntent.onSharedLink(number).withDatapath(datapath);
        var rules = Optional.of(new SourceNatRules(intent, TIMEOUTS, peers, true));
        // Only the emulated machine turns the log on, and its /tmp is in memory.
        Path file = Path.of("/tmp", "connections-%s.jsonl".formatted(self.value()));
        log = new ConnectionLog(
                self.value(),
                () -> logged,
                new RotatedFile(file, 100 << 20, 2),
                ConnectionLog.QUEUE_MAX,
                InstantSource.system());
        replicator = SourceNatThread.start(
                        new SilentSwitch(),
                        ConntrackSockets.LOCAL,
                        (peer, request, result) -> links.copy(new NodeId(peer), request, result),
                        log,
                        () -> rules)
                .replicator();
        table = SourceNatTable.of(replicator, () -> true);
        NettyServerBuilder.forAddress(addresses.get(self), access.serverCredentials())
                .executor(Executors.newVirtualThreadPerTaskExecutor())
                .maxInboundMessageSize(PeerEndpoint.MESSAGE_BYTES_MAX)
                .addService(PeerAccess.withCallerIdentity(endpoint(settings, statistics)))
                .addService(new HealthStatusManager().getHealthService())
                .build()
                .start();
        await("the table opens", () -> !replicator.status().peers().isEmpty());
    }

    private PeerEndpoint endpoint(NodeSettings settings, PeerStatistics statistics) {
        var state = SwitchState.initial(new MonotonicTime(0)).table();
        return new PeerEndpoint(
                () -> settings,
                (_, _) -> {},
                new ScriptedLog(),
                UnreachableLeader.forOthers(),
                _ -> NodeCounters.getDefaultInstance(),
                TrafficReporter.NONE,
                _ -> NodeTrace.getDefaultInstance(),
                _ -> NodeProbes.getDefaultInstance(),
                List::of,
                Examination::getDefaultInstance,
                GetMembershipResponse::getDefaultInstance,
                statistics,
                new TableSender(new SilentSwitch(), table, () -> state, List::of),
                table,
                _ -> ProbeAddressesResponse.getDefaultInstance(),
                CertificateInstaller.NONE);
    }

    /**
     * Takes the directory of the certificates, the node's number, its datapath and the state of its peers. With only the
     * directory, it writes the certificates and runs two nodes briefly, so that the JVM can archive their classes.
     */
    public static void main(String[] arguments) throws Exception {
        Path certificates = Path.of(arguments[0]);
        if (arguments.length == 1) {
            var _ = TestCa.ofNodes(
                    certificates, NODES.stream().map(NodeId::value).toList());
            var _ = new SourceNatBenchNode(certificates, 1, DatapathType.NETDEV, SourceNatRules.Peer.LIVE).open(10);
            var _ = new SourceNatBenchNode(certificates, 2, DatapathType.NETDEV, SourceNatRules.Peer.LIVE).fill();
            System.exit(0);
        }
        var node = new SourceNatBenchNode(
                certificates,
                Integer.parseInt(arguments[1]),
                DatapathType.valueOf(arguments[2]),
                SourceNatRules.Peer.valueOf(arguments[3]));
        var commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            System.out.println("result " + node.execute(line.split(" ", -1)));
        }
        System.exit(0);
    }

    private long execute(String[] command) throws Exception {
        switch (command[0]) {
            case "share" -> share();
            case "synchronise" ->
                await(
                        "the peers respond",
                        () -> replicator.status().peers().values().stream().noneMatch(peer -> peer.behind()));
            case "hold-vip" -> holdVip();
            case "await-listing" -> {
                EntryCounts last = replicator.status().counts();
                await(
                        "the next listing",
                        () -> System.identityHashCode(replicator.status().counts()) != System.identityHashCode(last));
            }
            case "perf-map" ->
                ManagementFactory.getPlatformMBeanServer()
                        .invoke(
                                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                                "compilerPerfmap",
                                new Object[] {new String[0]},
                                new String[] {String[].class.getName()});
            case "log" -> logged = Optional.of(LOGGED).filter(_ -> command[1].equals("on"));
            case "logged" -> {
                return log.written();
            }
            case "log-lost" -> {
                return log.lost();
            }
            case "watch-heap" -> watchHeap();
            case "open" -> {
                return open(Integer.parseInt(command[1]));
            }
            case "fill" -> {
                return fill();
            }
            case "unprotected" -> {
                NatStatus status = replicator.status();
                return status.unknown().isPresent() ? -1 : status.unprotected();
            }
            case "peak-heap" -> {
                return peakHeap.get();
            }
            case "heap" -> {
                System.gc();
                peakHeap.set(0);
                return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
            }
            default -> throw new IllegalArgumentException("unknown command " + command[0]);
        }
        return 0;
    }

    /** Connects {@code eth0} with the switch's port {@code segment}. */
    private static void share() throws LinuxException {
        LINK.repairVeth();
        LINK.redirect(List.of(
                KernelBenchIntent.SHARED_VIP,
                KernelBenchIntent.DIRECT_VIP,
                KernelBenchIntent.PROXY_VIP,
                KernelBenchIntent.source(1),
                KernelBenchIntent.source(2),
                KernelBenchIntent.source(3)));
        new SlotMarkRule(new TreeSet<>(List.of(LINK.switchEnd())), new TreeSet<>(List.of(LINK.name()))).load();
    }

    /** Makes the host a member of the proxy's pool. */
    private static void holdVip() throws LinuxException {
        LoopbackVips.add(KernelBenchIntent.PROXY_VIP);
        LINK.deliverFrom(Stream.of(1, 2, 3).map(KernelBenchIntent::mac).toList());
        PolicyRouting.set(VipRouting.of(List.of(new LocalVip(
                KernelBenchIntent.PROXY_VIP,
                LINK.name(),
                IpAddress.parse("10.20.0.11"),
                Optional.empty(),
                List.of(new LocalVip.Listener(Traffic.port(Protocol.TCP, 80), LocalVip.Role.SERVING)),
                List.of(LINK.name()),
                Optional.of(new LocalVip.NextHop(LINK.name(), IpAddress.parse("10.20.0.254")))))));
    }

    /** Stores further connections until there are so many. */
    private long open(int total) throws DatapathException {
        while (opened < total) {
            int end = Math.min(total, opened + NatPeers.REQUEST_SIZE_MAX);
            List<NatCopy> copies = IntStream.range(opened, end)
                    .mapToObj(SourceNatBenchNode::connection)
                    .toList();
            var _ = table.receive(new NatPeers.Request(copies, List.of()));
            opened = end;
        }
        return opened;
    }

    private static NatCopy connection(int number) {
        int member = 1 + number % MEMBERS;
        var client = new Ipv4Address(Ipv4Address.parse("100.64.0.0").bits() + number);
        var server = new Ipv4Address(Ipv4Address.parse("10.20.0.0").bits() + member);
        return new NatCopy(
                new Tuple(client, KernelBenchIntent.SHARED_VIP, Tuple.TCP, 40_000, 80),
                new Tuple(server, KernelBenchIntent.source(1), Tuple.TCP, 8080, 1024 + number / MEMBERS),
                member,
                1,
                false,
                false,
                new MacAddress(0x0200_0000_aa01L),
                "segment",
                (int) TIMEOUTS.tcp().toSeconds(),
                false);
    }

    /** Fetches the first node's connections, and returns their number. */
    private long fill() throws InterruptedException {
        await("the first node responds", () -> links.connected().contains(LoopbackPeer.N1));
        var pull = new NodeEffect.PullTable(
                1, LoopbackPeer.N1, false, intent.replication().orElseThrow());
        NodeEvent result = new TableReceiver(links, new SilentSwitch(), table).pull(pull);
        if (result instanceof NodeEvent.TableTransferred transferred) {
            return transferred.entries();
        }
        throw new IllegalStateException(result.toString());
    }

    /** Records the most memory that a collection has left. */
    private void watchHeap() {
        for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            ((NotificationEmitter) collector)
                    .addNotificationListener(
                            (notification, _) -> {
                                var after = GarbageCollectionNotificationInfo.from(
                                                (CompositeData) notification.getUserData())
                                        .getGcInfo()
                                        .getMemoryUsageAfterGc();
                                long used = after.keySet().stream()
                                        .filter(pool -> pool.startsWith("G1"))
                                        .map(after::get)
                                        .mapToLong(MemoryUsage::getUsed)
                                        .sum();
                                peakHeap.accumulateAndGet(used, Math::max);
                            },
                            null,
                            null);
        }
    }

    private static void await(String description, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > READY_TIMEOUT.toNanos()) {
                throw new IllegalStateException("timed out waiting until " + description);
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }
}
