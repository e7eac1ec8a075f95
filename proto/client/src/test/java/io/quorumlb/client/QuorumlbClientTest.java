package io.quorumlb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.quorumlb.client.manifest.ManifestReader;
import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.CreateSegmentResponse;
import io.quorumlb.proto.v1.FaultKind;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.WatchRequest;
import io.quorumlb.proto.v1.WriteOptions;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The public API against a real three-node cluster. */
@Tag("slow")
@Execution(ExecutionMode.SAME_THREAD)
class QuorumlbClientTest {
    private static final AtomicInteger SUBNETS = new AtomicInteger(100);

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static TestCluster cluster;

    private final List<EndpointFailure> retries = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        cluster = new TestCluster(24600);
    }

    @AfterEach
    void heal() {
        cluster.heal();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        cluster.stop();
    }

    /** Returns a write that fails with ALREADY_EXISTS if it is executed twice. */
    private static CreateSegmentRequest segment(String name) {
        var segment = Segment.newBuilder().setName(name).setPrefix("10.%d.0.0/24".formatted(SUBNETS.incrementAndGet()));
        return CreateSegmentRequest.newBuilder()
                .setSegment(segment.putLabels("test", name.split("-", -1)[0]))
                .build();
    }

    private static CreateSegmentResponse create(QuorumlbClient client, String name) {
        return client.control().createSegment(segment(name));
    }

    /** Polls until the watch reports a segment, and returns the segments reported up to it. */
    private static List<String> segmentsUntil(ChangeWatch watch, String last) {
        List<String> names = new ArrayList<>();
        while (!names.contains(last)) {
            watch.poll(Duration.ofMillis(100)).stream()
                    .flatMap(entry -> entry.getChange().getEventsList().stream())
                    .filter(ClusterEvent::hasSegment)
                    .forEach(event -> names.add(event.getSegment().getSegment().getName()));
        }
        return names;
    }

    /** Returns the Raft log index of a new write, so that a watch from there reports only later ones. */
    private static long barrier(QuorumlbClient client, String name) {
        ChangeWatch watch = client.watch();
        var _ = create(client, name);
        var _ = segmentsUntil(watch, name);
        return watch.index();
    }

    @Test
    void requestFailsOverAndStaysWithTheWorkingNode() {
        try (QuorumlbClient client = cluster.all().onRetry(retries::add).build()) {
            cluster.failFirstNode(FaultKind.FAULT_KIND_NODE);
            assertTrue(create(client, "failover").getRevision() > 0);
            assertEquals(
                    cluster.endpoint(1) + " connection refused",
                    retries.getFirst().toString());

            retries.clear();
            var _ = client.watch();
            assertFalse(
                    retries.stream().limit(1).anyMatch(first -> first.endpoint().equals(cluster.endpoint(1))),
                    retries::toString);
        }
    }

    @Test
    void requestIsRetriedUntilTheNodeReturns() {
        var healed = new AtomicBoolean();
        ClientBuilder builder = cluster.only(1).onRetry(_ -> {
            if (!healed.getAndSet(true)) {
                cluster.heal();
            }
        });
        try (QuorumlbClient client = builder.build()) {
            cluster.failFirstNode(FaultKind.FAULT_KIND_NODE);
            assertTrue(create(client, "retry").getRevision() > 0);
            assertTrue(healed.get());
        }
    }

    @Test
    void writeIsAppliedOnceAfterALostResponse() throws IOException {
        try (var proxy = new LossyProxy(cluster.endpoint(3));
                QuorumlbClient client = cluster.all()
                        .endpoints(List.of(proxy.endpoint(), cluster.endpoint(2)))
                        .onRetry(retries::add)
                        .build()) {
            CreateSegmentRequest request = segment("lost");
            assertTrue(client.control().createSegment(request).getId() > 0);
            assertEquals(proxy.endpoint(), retries.getFirst().endpoint());

            // The same request under a new ID shows that a second execution would have been noticed.
            var rejected =
                    assertThrows(RejectedException.class, () -> client.control().createSegment(request));
            assertEquals(Status.Code.ALREADY_EXISTS, rejected.code());
        }
    }

    @Test
    void unknownOutcomeIsResolvedByItsRequestId() throws IOException {
        try (var proxy = new LossyProxy(cluster.endpoint(3));
                QuorumlbClient lossy = cluster.all()
                        .endpoints(List.of(proxy.endpoint()))
                        .maxAttemptsPerEndpoint(1)
                        .build();
                QuorumlbClient direct = cluster.only(3).build()) {
            var _ = create(direct, "elected");
            CreateSegmentRequest request = segment("unknown");
            var unknown = assertThrows(
                    UnknownOutcomeException.class, () -> lossy.control().createSegment(request));

            var options = WriteOptions.newBuilder().setRequestId(unknown.requestId());
            int id = direct.control()
                    .createSegment(request.toBuilder().setOptions(options).build())
                    .getId();
            var stored = direct.control()
                    .listSegments(
                            ListSegmentsRequest.newBuilder().setName("unknown").build());
            assertEquals(stored.getSegments(0).getId(), id);

            var read = ListSegmentsRequest.getDefaultInstance();
            assertThrows(UnavailableException.class, () -> lossy.control().listSegments(read));
        }
    }

    @Test
    void writeThatReachesNoNodeIsUnavailable() {
        try (QuorumlbClient client =
                cluster.only(1).maxAttemptsPerEndpoint(2).onRetry(retries::add).build()) {
            cluster.failFirstNode(FaultKind.FAULT_KIND_NODE);
            var failure = assertThrows(UnavailableException.class, () -> create(client, "nowhere"));
            assertEquals(
                    "no node is available: %s connection refused".formatted(cluster.endpoint(1)), failure.getMessage());
            assertEquals(1, retries.size());
        }
    }

    @Test
    void staleRevisionIsAConflict() {
        try (QuorumlbClient client = cluster.only(2).build()) {
            long stale = create(client, "conflict-1").getRevision();
            var _ = create(client, "conflict-2");
            var request = segment("conflict-3").toBuilder()
                    .setOptions(WriteOptions.newBuilder().setExpectedRevision(stale))
                    .build();
            assertTrue(
                    assertThrows(RejectedException.class, () -> client.control().createSegment(request))
                            .isConflict());
        }
    }

    @Test
    void watchSurvivesTheLossOfItsNodeAndResumesInANewClient() {
        try (QuorumlbClient writer = cluster.only(3).build();
                QuorumlbClient reader = cluster.all().build()) {
            ChangeWatch watch = reader.watch(barrier(writer, "watch-0"));
            var _ = create(writer, "watch-1");
            assertEquals(List.of("watch-1"), segmentsUntil(watch, "watch-1"));

            cluster.failFirstNode(FaultKind.FAULT_KIND_NODE);
            var _ = create(writer, "watch-2");
            var _ = create(writer, "watch-3");
            assertEquals(List.of("watch-2", "watch-3"), segmentsUntil(watch, "watch-3"));

            var _ = create(writer, "watch-4");
            try (QuorumlbClient restarted = cluster.all().build()) {
                assertEquals(List.of("watch-4"), segmentsUntil(restarted.watch(watch.index()), "watch-4"));
            }
        }
    }

    @Test
    void watchLeavesAPartitionedNode() {
        try (QuorumlbClient writer = cluster.only(3).build();
                QuorumlbClient reader = cluster.all().build()) {
            ChangeWatch watch = reader.watch(barrier(writer, "partition-0"));
            cluster.failFirstNode(FaultKind.FAULT_KIND_LINK);
            var _ = create(writer, "partition-1");
            assertEquals(List.of("partition-1"), segmentsUntil(watch, "partition-1"));
        }
    }

    @Test
    void threadsShareOneClientAndPagesListEveryObject() throws Exception {
        List<String> names =
                IntStream.range(10, 34).mapToObj(number -> "parallel-" + number).toList();
        try (QuorumlbClient client = cluster.only(2).build();
                var threads = Executors.newFixedThreadPool(12)) {
            List<Future<CreateSegmentResponse>> responses = threads.invokeAll(names.stream()
                    .<Callable<CreateSegmentResponse>>map(name -> () -> create(client, name))
                    .toList());

            var request = ListSegmentsRequest.newBuilder()
                    .setLabelSelector("test=parallel")
                    .setPageSize(10)
                    .build();
            List<ListSegmentsResponse> pages =
                    Pages.stream(client.control()::listSegments, request).toList();
            assertEquals(
                    List.of(10, 10, 4),
                    pages.stream().map(ListSegmentsResponse::getSegmentsCount).toList());
            var ids = pages.stream()
                    .flatMap(page -> page.getSegmentsList().stream())
                    .collect(Collectors.toMap(Segment::getName, Segment::getId));
            for (int i = 0; i < names.size(); i++) {
                assertEquals(
                        ids.get(names.get(i)), responses.get(i).get().getId(), "each thread gets its own response");
            }
        }
    }

    @Test
    void closeAbortsABlockedPollAndRejectsLaterRequests() throws Exception {
        try (var proxy = new LossyProxy(cluster.endpoint(3))) {
            // Through this proxy a poll never succeeds, so only close can end it before the test times out.
            QuorumlbClient client = cluster.all()
                    .endpoints(List.of(proxy.endpoint()))
                    .timeout(Duration.ofDays(1))
                    .build();
            var poll = CompletableFuture.supplyAsync(
                    () -> client.watch(Long.MAX_VALUE).poll(Duration.ofSeconds(20)), Thread::startVirtualThread);
            proxy.awaitRequest();
            client.close();
            assertInstanceOf(
                    UnavailableException.class,
                    assertThrows(ExecutionException.class, poll::get).getCause());
            assertThrows(IllegalStateException.class, client::watch);
        }
    }

    @Test
    void interruptedThreadGetsATypedErrorAndKeepsItsFlag() {
        try (QuorumlbClient client = cluster.all().build()) {
            Thread.currentThread().interrupt();
            try {
                assertThrows(UnavailableException.class, () -> create(client, "interrupted"));
            } finally {
                assertTrue(Thread.interrupted());
            }
        }
    }

    @Test
    void streamingRpcFailsAtOnceAndNamesTheAlternative() {
        try (QuorumlbClient client = cluster.only(2).build()) {
            var failure = assertThrows(
                    UnsupportedOperationException.class,
                    () -> client.control().watch(WatchRequest.getDefaultInstance()));
            assertEquals(
                    "quorumlb.v1.ControlService/Watch is a streaming RPC: use QuorumlbClient.watch()",
                    failure.getMessage());
        }
    }

    @Test
    void validateReportsRejectedFieldsWithoutWriting() {
        String text = "segments:\n- name: checked\n  prefix: %s\n";
        try (QuorumlbClient client = cluster.only(2).build()) {
            List<FieldError> errors = client.validate(ManifestReader.read("f", text.formatted("10.1.0.0/99")));
            assertEquals(
                    List.of("segments[checked].prefix"),
                    errors.stream().map(FieldError::field).toList());
            assertEquals(List.of(), client.validate(ManifestReader.read("f", text.formatted("10.1.0.0/24"))));

            var request = ListSegmentsRequest.newBuilder().setName("checked").build();
            assertEquals(
                    Status.Code.NOT_FOUND,
                    assertThrows(RejectedException.class, () -> client.control().listSegments(request))
                            .code());
        }
    }

    @Test
    void exampleProjectDeploysEveryMember() throws Exception {
        Path source = Repository.path("proto", "example", "src", "main", "java", "example", "RollingDeploy.java");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        source.toString(),
                        cluster.endpoint(2).toString(),
                        Repository.path("proto", "example", "shop.yaml").toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        assertTrue(output.endsWith("be1 is drained: deploy it now\nbe2 is drained: deploy it now\n"), output);
        try (QuorumlbClient client = cluster.only(2).build()) {
            var members = client.control()
                    .listMembers(ListMembersRequest.newBuilder().setPool("shop").build());
            assertFalse(members.toString().contains("DRAINED"), members::toString);
        }

        String page = Files.readString(Repository.path("docs", "reference", "java-client.md"));
        String code = Files.readString(source);
        assertTrue(
                page.contains(code.substring(code.indexOf("public final class"))), "java-client.md shows the example");
    }

    @Test
    void linearizableReadIncludesAWriteThroughAnotherNode() {
        try (QuorumlbClient writer = cluster.only(1).build();
                QuorumlbClient reader = cluster.only(2).build()) {
            for (int i = 0; i < 10; i++) {
                // Writes pass through the same stub unchanged.
                long revision = writer.linearizable()
                        .createSegment(segment("linearizable-" + i))
                        .getRevision();
                var list = ListSegmentsRequest.newBuilder()
                        .setName("linearizable-" + i)
                        .build();
                assertEquals(
                        revision,
                        reader.linearizable().listSegments(list).getSegments(0).getRevision());
            }
        }
    }
}
