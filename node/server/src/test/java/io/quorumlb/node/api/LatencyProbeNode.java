package io.quorumlb.node.api;

import io.grpc.InsecureChannelCredentials;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.http.Pages;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerStatistics;
import io.quorumlb.node.probe.Prober;
import io.quorumlb.node.wire.GossipMessages;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.DeleteSegmentRequest;
import io.quorumlb.proto.v1.Segment;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A node in its own process that does its essential work 20 times per second: a probe, a peer message, a loop step
 * followed by a small file write like that of the route lease, and an administrator's write. For each line on standard
 * input, it prints the latency of each task, measured from its due time.
 */
final class LatencyProbeNode {
    private static final Duration PERIOD = Duration.ofMillis(50);
    private static final HealthMonitor MONITOR =
            TestObjects.monitor(TestObjects.http("/"), Duration.ofSeconds(1), Duration.ofMillis(900), 2, 3);

    private final Path directory;
    private final Semaphore heard = new Semaphore(0);
    private final SortedMap<String, List<Long>> took = new TreeMap<>();
    private final SecuredNode node;
    private final ServerSocket member = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));

    /** Something that has to go on. */
    private interface Pulse {
        /** Returns false if it failed. */
        boolean beat() throws Exception;
    }

    private LatencyProbeNode(Path directory) throws IOException {
        this.directory = directory;
        node = new SecuredNode(
                new AccessSettings.Secured(
                        directory.resolve("node.crt"),
                        directory.resolve("node.key"),
                        directory.resolve("ca.crt"),
                        Optional.empty()),
                StandaloneNode.ofThree(new io.quorumlb.consensus.log.Leadership.Leading(1), new TreeMap<>()),
                (from, _) -> {
                    if (from.equals(StandaloneNode.N2)) {
                        heard.release();
                    }
                });
    }

    /**
     * Runs until standard input ends.
     *
     * @param arguments a directory with certificates of node, ca and admin
     */
    public static void main(String... arguments) throws Exception {
        new LatencyProbeNode(Path.of(arguments[0])).run();
    }

    private void run() throws Exception {
        var pages = HttpEndpoint.start(
                new TreeSet<>(List.of(Ipv4Address.parse("127.0.0.1"))),
                0,
                new Pages(() -> "page\n".repeat(10_000), Optional::empty));
        Thread.ofPlatform().daemon().start(this::answerProbes);
        NodeState state = node.inner.watch.current();
        NodeSettings own = state.settings();
        var other = new NodeSettings(
                own.clusterId(), StandaloneNode.N2, own.voters(), 1, own.uplink(), own.nextHops(), own.segments());
        SortedMap<NodeId, InetSocketAddress> peers = new TreeMap<>();
        peers.put(StandaloneNode.N1, new InetSocketAddress(InetAddress.ofLiteral("127.0.0.4"), node.peerPort()));
        var links = new PeerLinks(
                other, peers, _ -> InsecureChannelCredentials.create(), new PeerStatistics(_ -> {}), System::nanoTime);
        while (links.connected().isEmpty()) {
            LockSupport.parkNanos(PERIOD.toNanos());
        }
        start("probe", this::probe);
        start("gossip", () -> {
            heard.drainPermits();
            links.send(
                    StandaloneNode.N1, GossipMessages.of(GossipMessages.beat(StandaloneNode.N2, 1, System.nanoTime())));
            return heard.tryAcquire(5, TimeUnit.SECONDS);
        });
        start("lease", this::lease);
        start("administrator", administrator());
        System.out.printf(
                "%d %d %d %d%n",
                node.apiPort(),
                node.peerPort(),
                node.jsonPort(),
                pages.listening().getFirst().getPort());
        var questions = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        while (questions.readLine() != null) {
            report();
        }
        System.exit(0);
    }

    /** Says the name of each pulse, how often it was, and the time that nine tenths of them took at most, in microseconds. */
    private void report() {
        var line = new StringBuilder();
        synchronized (took) {
            took.forEach((name, times) -> {
                List<Long> sorted = times.stream().sorted().toList();
                line.append("%s %d %d "
                        .formatted(
                                name, sorted.size(), sorted.isEmpty() ? 0 : sorted.get(sorted.size() * 9 / 10) / 1000));
                times.clear();
            });
        }
        System.out.println(line.toString().strip());
    }

    private void start(String name, Pulse pulse) {
        took.put(name, new ArrayList<>());
        Thread.ofVirtual().name("pulse-" + name).start(() -> {
            long due = System.nanoTime();
            while (true) {
                LockSupport.parkNanos(due - System.nanoTime());
                boolean healthy;
                try {
                    healthy = pulse.beat();
                } catch (Exception e) {
                    e.printStackTrace();
                    healthy = false;
                }
                long now = System.nanoTime();
                synchronized (took) {
                    took.get(name)
                            .add(healthy ? now - due : Duration.ofMinutes(1).toNanos());
                }
                due = Math.max(due + PERIOD.toNanos(), now);
            }
        });
    }

    private boolean probe() {
        var key = MemberKey.parse("127.0.0.1:" + member.getLocalPort());
        var target = new ProbeTarget(1, 1, key, MONITOR, Ipv4Address.parse("127.0.0.1"));
        return new Prober().probe(target) instanceof ProbeAttempt.Sent<ProbeResult>(var result) && result.success();
    }

    private void answerProbes() {
        while (true) {
            try (Socket probe = member.accept()) {
                int _ = probe.getInputStream().read();
                probe.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            } catch (IOException _) {
                // The prober resets what it has heard enough of.
            }
        }
    }

    private boolean lease() throws Exception {
        NodeState before = node.inner.watch.current();
        boolean stepped = node.inner.watch.await(state -> !state.equals(before), Duration.ofSeconds(5));
        Files.writeString(directory.resolve("lease"), "1\n");
        return stepped;
    }

    private Pulse administrator() throws IOException {
        ControlServiceBlockingStub api = node.api(io.grpc.TlsChannelCredentials.newBuilder()
                .trustManager(directory.resolve("ca.crt").toFile())
                .keyManager(
                        directory.resolve("admin.crt").toFile(),
                        directory.resolve("admin.key").toFile()));
        return () -> {
            var create = CreateSegmentRequest.newBuilder()
                    .setSegment(Segment.newBuilder().setName("pulse").setPrefix("10.77.0.0/24"));
            var _ = api.withDeadlineAfter(10, TimeUnit.SECONDS).createSegment(create.build());
            var _ = api.withDeadlineAfter(10, TimeUnit.SECONDS)
                    .deleteSegment(
                            DeleteSegmentRequest.newBuilder().setName("pulse").build());
            return true;
        };
    }
}
