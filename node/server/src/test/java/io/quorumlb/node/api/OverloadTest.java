package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.StreamObserver;
import io.quorumlb.node.access.TestCa;
import io.quorumlb.node.connection.BoundedRequests;
import io.quorumlb.node.connection.RawCalls;
import io.quorumlb.node.connection.TestChannels;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.Caller;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.DiagnoseRequest;
import io.quorumlb.proto.v1.GossipRequest;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.PeerServiceGrpc;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import io.quorumlb.proto.v1.WatchRequest;
import io.quorumlb.testing.Repository;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a node with the production heap size while viewers and unauthenticated clients exceed every limit they can reach
 * tenfold, all at once. The node must survive, and its essential work must be as timely as under an equal unrelated CPU
 * load.
 */
@Tag("slow")
class OverloadTest {
    private static final int TIMES = 10;
    private static final int MIB = 1 << 20;

    /** How many times longer than beside a busy neighbour a pulse may take. */
    private static final int SLOWER_MAX = 10;

    @TempDir
    private Path directory;

    private final List<AutoCloseable> open = new ArrayList<>();
    private final AtomicBoolean done = new AtomicBoolean();
    private Process process;
    private BufferedReader output;
    private int api;
    private int peer;
    private int json;
    private int http;

    @BeforeEach
    void start() throws IOException {
        new TestCa(directory, "ca")
                .issue("node", "CN=n1")
                .issue("viewer", "CN=vera, OU=quorumlb-viewer")
                .issue("admin", "CN=anna, OU=quorumlb-admin");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(launcherFlags());
        command.addAll(List.of(
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path"),
                LatencyProbeNode.class.getName(),
                directory.toString()));
        process = new ProcessBuilder(command)
                .redirectError(directory.resolve("errors").toFile())
                .start();
        output = process.inputReader(StandardCharsets.UTF_8);
        String line = output.readLine();
        while (line != null && !line.matches("[0-9 ]+")) {
            line = output.readLine();
        }
        assertTrue(line != null, this::errors);
        String[] ports = line.split(" ", -1);
        api = Integer.parseInt(ports[0]);
        peer = Integer.parseInt(ports[1]);
        json = Integer.parseInt(ports[2]);
        http = Integer.parseInt(ports[3]);
    }

    /** Returns the heap, collector and compiler that a node is started with. */
    private static List<String> launcherFlags() throws IOException {
        List<String> flags = Files.readAllLines(Repository.path("node/src/main/launcher/lbnode")).stream()
                .map(String::strip)
                .filter(line -> line.startsWith("-X"))
                .flatMap(line -> Stream.of(line.split(" ", -1)))
                .filter(word -> word.startsWith("-X"))
                .toList();
        assertTrue(flags.contains("-Xmx1g"), flags::toString);
        return flags;
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
        process.destroyForcibly().waitFor();
    }

    private String errors() {
        try {
            String all = Files.readString(directory.resolve("errors"));
            return all.substring(Math.max(0, all.length() - 5000));
        } catch (IOException e) {
            return e.toString();
        }
    }

    /**
     * Returns how long nine tenths of each kind of pulse have taken at most since it was asked last, in microseconds; empty if one of
     * them has not been often enough to say so.
     */
    private Map<String, Long> pulses() throws IOException {
        process.outputWriter().write("\n");
        process.outputWriter().flush();
        String line = output.readLine();
        while (line != null && !line.startsWith("administrator ")) {
            line = output.readLine();
        }
        assertTrue(line != null, this::errors);
        Map<String, Long> slowest = new TreeMap<>();
        String[] words = line.split(" ", -1);
        boolean often = true;
        for (int i = 0; i < words.length; i += 3) {
            often &= Integer.parseInt(words[i + 1]) >= 5;
            slowest.put(words[i], Long.parseLong(words[i + 2]));
        }
        assertEquals(4, slowest.size(), line);
        System.out.println(line);
        return often ? slowest : new TreeMap<>();
    }

    /** Returns the pulses of a time, or of the next one in which there were enough. */
    private Map<String, Long> pulsesOf(long millis) throws IOException, InterruptedException {
        Map<String, Long> slowest = new TreeMap<>();
        while (slowest.isEmpty()) {
            assertEquals(false, new CountDownLatch(1).await(millis, TimeUnit.MILLISECONDS));
            slowest = pulses();
        }
        return slowest;
    }

    private interface Attack {
        void run() throws Exception;
    }

    private InetSocketAddress at(int port) {
        return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
    }

    private InetSocketAddress peerAt() {
        return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.4"), peer);
    }

    private ControlServiceGrpc.ControlServiceStub viewer() throws IOException {
        ManagedChannel channel = TestChannels.to(
                        at(api),
                        TlsChannelCredentials.newBuilder()
                                .trustManager(directory.resolve("ca.crt").toFile())
                                .keyManager(
                                        directory.resolve("viewer.crt").toFile(),
                                        directory.resolve("viewer.key").toFile())
                                .build())
                .build();
        synchronized (open) {
            open.add(channel::shutdownNow);
        }
        return ControlServiceGrpc.newStub(channel);
    }

    /** Lets answers and refusals go, and counts the refusals. */
    private static final class Ends<T> implements StreamObserver<T> {
        private final CountDownLatch ends;
        private final AtomicInteger refused;

        Ends(CountDownLatch ends, AtomicInteger refused) {
            this.ends = ends;
            this.refused = refused;
        }

        @Override
        public void onNext(T answer) {
            // Only the end counts.
        }

        @Override
        public void onError(Throwable cause) {
            refused.incrementAndGet();
            ends.countDown();
        }

        @Override
        public void onCompleted() {
            ends.countDown();
        }
    }

    private void connections(int port) throws IOException {
        for (int i = 0; i < 128 * TIMES; i++) {
            var socket = new Socket();
            synchronized (open) {
                open.add(socket);
            }
            try {
                socket.connect(at(port), 200);
            } catch (SocketTimeoutException _) {
                // Nobody accepts so many at once.
            }
        }
    }

    /** Calls that begin and never go on: ten times as many bytes as the port holds. */
    private void halfRequests() throws Exception {
        for (long sent = 0; sent < 64L * MIB * TIMES; ) {
            RawCalls calls = RawCalls.connect(peerAt(), new InetSocketAddress(InetAddress.ofLiteral("127.0.0.5"), 0));
            synchronized (open) {
                open.add(calls);
            }
            try {
                for (int i = 0; i < 20; i++) {
                    calls.call("/quorumlb.v1.PeerService/Propose");
                    calls.begin(4 * MIB, 3 * MIB);
                    sent += 3 * MIB;
                }
            } catch (IOException _) {
                // Ended by the node: the next connection.
                sent += 3 * MIB;
            }
        }
    }

    /** Strangers with long names. */
    private void unauthenticatedClients() throws Exception {
        ManagedChannel channel = TestChannels.to(peerAt()).build();
        synchronized (open) {
            open.add(channel::shutdownNow);
        }
        int count = 64 * TIMES;
        var ends = new CountDownLatch(count);
        var refused = new AtomicInteger();
        for (int i = 0; i < count; i++) {
            var requests = PeerServiceGrpc.newStub(channel).gossip(new Ends<>(ends, refused));
            requests.onNext(GossipRequest.newBuilder()
                    .setCaller(Caller.newBuilder().setNode(i + "x".repeat(100_000)))
                    .build());
        }
        assertTrue(ends.await(60, TimeUnit.SECONDS));
        assertEquals(count, refused.get());
    }

    private void waits() throws Exception {
        var refused = new AtomicInteger();
        var ends = new CountDownLatch(128 * TIMES - 128);
        for (int connection = 0; connection < TIMES; connection++) {
            var stub = viewer();
            for (int i = 0; i < 64; i++) {
                stub.watch(WatchRequest.getDefaultInstance(), new Ends<>(ends, refused));
                stub.waitForGeneration(
                        WaitForGenerationRequest.newBuilder()
                                .setPool("web")
                                .setRevision(1_000_000_000)
                                .setTimeoutMillis(600_000)
                                .build(),
                        new Ends<>(ends, refused));
            }
        }
        assertTrue(ends.await(60, TimeUnit.SECONDS), refused + " refused");
    }

    /** Dry runs as long as may be, and some of as many parts as may be. */
    private void longRequests() throws Exception {
        ApplyRequest parts = ApplyRequest.parseFrom(RequestPartsTest.members(BoundedRequests.PARTS_MAX - 10));
        ApplyRequest text = ApplyRequest.newBuilder()
                .setSite(Site.newBuilder().addSegments(Segment.newBuilder().setName("x".repeat(4 * MIB - 100))))
                .setDryRun(true)
                .build();
        int count = 2 * TIMES;
        var ends = new CountDownLatch(count + TIMES);
        var refused = new AtomicInteger();
        var stub = viewer();
        for (int i = 0; i < count; i++) {
            stub.apply(text, new Ends<>(ends, refused));
            if (i % 2 == 0) {
                stub.apply(parts, new Ends<>(ends, refused));
            }
        }
        assertTrue(ends.await(60, TimeUnit.SECONDS), refused + " refused");
        assertEquals(count + TIMES, refused.get());
    }

    private void questions() throws Exception {
        var refused = new AtomicInteger();
        var stub = viewer();
        for (int round = 0; round < TIMES; round++) {
            var ends = new CountDownLatch(128);
            for (int i = 0; i < 64; i++) {
                stub.listPools(ListPoolsRequest.getDefaultInstance(), new Ends<>(ends, refused));
                stub.diagnose(DiagnoseRequest.getDefaultInstance(), new Ends<>(ends, refused));
            }
            assertTrue(ends.await(60, TimeUnit.SECONDS));
        }
    }

    private void scrapes() throws IOException {
        for (int i = 0; i < 64 * TIMES; i++) {
            try (var socket = new Socket()) {
                socket.connect(at(http));
                socket.getOutputStream().write("GET /metrics HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                int _ = socket.getInputStream().read();
            }
        }
    }

    private void spin() {
        long sum = 0;
        while (!done.get()) {
            sum += System.nanoTime() % 3;
        }
        assertTrue(sum > 0);
    }

    @Test
    void priorityCallersAreServedAndTheNodeSurvives() throws Exception {
        try (ExecutorService threads =
                Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory())) {
            List<Future<?>> busy = new ArrayList<>();
            for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
                busy.add(threads.submit(this::spin));
            }
            // The first ones load classes.
            var _ = pulsesOf(1_000);
            // As long as what comes then: the slowest of a short time is luck.
            Map<String, Long> beside = pulsesOf(5_000);
            done.set(true);
            for (Future<?> one : busy) {
                one.get();
            }
            Map<String, Attack> attacks = new TreeMap<>(Map.of(
                    "connections",
                    () -> connections(api),
                    "connections over HTTP",
                    () -> connections(json),
                    "half requests",
                    this::halfRequests,
                    "strangers",
                    this::unauthenticatedClients,
                    "waits",
                    this::waits,
                    "long requests",
                    this::longRequests,
                    "questions",
                    this::questions,
                    "scrapes",
                    this::scrapes));
            List<Future<?>> running = new ArrayList<>();
            attacks.forEach((name, attack) -> running.add(threads.submit(() -> {
                long start = System.nanoTime();
                attack.run();
                System.out.println(name + " took ms: " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
                return null;
            })));
            for (Future<?> attack : running) {
                attack.get(60, TimeUnit.SECONDS);
            }
            Map<String, Long> under = pulses();
            under.forEach((pulse, slowest) -> assertTrue(
                    slowest <= SLOWER_MAX * beside.getOrDefault(pulse, 0L),
                    () -> "%s: at rest %s us, under load %s us".formatted(pulse, beside, under)));
            assertTrue(process.isAlive(), this::errors);
        }
    }
}
