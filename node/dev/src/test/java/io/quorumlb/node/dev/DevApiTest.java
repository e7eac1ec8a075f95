package io.quorumlb.node.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.CreateServiceRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.ServiceConfig;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WriteOptions;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Prerequisites;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Writes to the cluster of {@code make dev}, through all its nodes. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DevApiTest {
    private final DevPorts ports =
            new DevPorts(new DevPorts(25_300).nextFreeRange().orElseThrow());
    private final List<ManagedChannel> channels = new ArrayList<>();
    private DevCluster cluster;

    @BeforeAll
    void start() throws Exception {
        cluster = DevCluster.start(ports);
        assertTrue(cluster.await(DevCluster::isReady, Await.HANG));
        ExampleManifest.apply(ports.api(1), new StartupWait(System.out, Await.HANG));
        for (int node = 1; node <= 3; node++) {
            channels.add(
                    Grpc.newChannelBuilderForAddress("127.0.0.1", ports.api(node), InsecureChannelCredentials.create())
                            .build());
        }
    }

    @AfterAll
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        cluster.close();
    }

    private ControlServiceBlockingStub api(int client) {
        return ControlServiceGrpc.newBlockingStub(channels.get(client % channels.size()))
                .withDeadlineAfter(Await.HANG);
    }

    /** Starts all calls at once, and counts their results. */
    private static Map<Status.Code, Long> inParallel(int count, IntConsumer call) throws Exception {
        List<Status.Code> codes = new ArrayList<>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Callable<Status.Code>> calls = IntStream.range(0, count)
                    .<Callable<Status.Code>>mapToObj(client -> () -> {
                        try {
                            call.accept(client);
                            return Status.Code.OK;
                        } catch (StatusRuntimeException e) {
                            return e.getStatus().getCode();
                        }
                    })
                    .toList();
            for (Future<Status.Code> result : threads.invokeAll(calls)) {
                codes.add(result.get());
            }
        }
        return codes.stream().collect(Collectors.groupingBy(code -> code, Collectors.counting()));
    }

    private void create(int client, String name, String vip) {
        var service = ServiceConfig.newBuilder()
                .setName(name)
                .setVip(vip)
                .addMembers(Member.newBuilder().setAddress("10.60.0.200"));
        var _ = api(client)
                .createService(
                        CreateServiceRequest.newBuilder().setService(service).build());
    }

    private void apply(int client, String name, WriteOptions options) {
        var site = Site.newBuilder()
                .addPools(Pool.newBuilder().setName(name))
                .addListeners(Listener.newBuilder()
                        .setName(name)
                        .setPool(name)
                        .setVip("10.60.0.61")
                        .setPort(1000 + client));
        var _ = api(client)
                .apply(ApplyRequest.newBuilder()
                        .setSite(site)
                        .setOptions(options)
                        .build());
    }

    @Test
    void parallelWritesOfDifferentServicesAllSucceed() throws Exception {
        assertAllCreated(0, 20);
    }

    @Test
    @Tag("long")
    void twoHundredParallelWritesSucceed() throws Exception {
        assertAllCreated(20, 200);
    }

    private void assertAllCreated(int first, int count) throws Exception {
        assertEquals(Map.of(Status.Code.OK, (long) count), inParallel(count, index -> {
            int client = first + index;
            if (client % 2 == 0) {
                create(client, "s" + client, "10.60.0.60:" + (1000 + client));
            } else {
                apply(client, "s" + client, WriteOptions.getDefaultInstance());
            }
        }));
    }

    @Test
    void parallelChangesOfExistingObjectsAllSucceed() throws Exception {
        assertEquals(Map.of(Status.Code.OK, 20L), inParallel(20, client -> {
            var member = Member.newBuilder()
                    .setPool("wiki")
                    .setName("w" + client)
                    .setAddress("10.60.0.21:" + (1000 + client));
            var _ = api(client)
                    .apply(ApplyRequest.newBuilder()
                            .setSite(Site.newBuilder().addMembers(member))
                            .build());
        }));
    }

    @Test
    void onlyOneOfConflictingWritesSucceeds() throws Exception {
        assertEquals(
                Map.of(Status.Code.OK, 1L, Status.Code.ALREADY_EXISTS, 19L),
                inParallel(20, client -> create(client, "same", "10.60.0.62:" + (1000 + client))));

        long revision = api(0).apply(ApplyRequest.getDefaultInstance()).getRevision();
        var expecting = WriteOptions.newBuilder().setExpectedRevision(revision).build();
        assertEquals(
                Map.of(Status.Code.OK, 1L, Status.Code.ABORTED, 19L),
                inParallel(20, client -> apply(300 + client, "r" + client, expecting)));
    }

    @Test
    void examplesOfTheApiPageSucceed() throws IOException, InterruptedException {
        Prerequisites.program("grpcurl");
        List<MatchResult> examples = Pattern.compile("(?s)```sh\n(grpcurl.*?)```")
                .matcher(Files.readString(Repository.path("docs/reference/api.md")))
                .results()
                .toList();
        assertTrue(examples.size() >= 3);
        for (MatchResult example : examples) {
            var command = new ProcessBuilder("bash", "-c", example.group(1)).redirectErrorStream(true);
            command.environment().put("API", "127.0.0.1:" + ports.api(1));
            Process process = command.start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, process.waitFor(), output);
        }
    }
}
