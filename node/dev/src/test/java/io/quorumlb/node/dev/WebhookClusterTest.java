package io.quorumlb.node.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.webhook.LoopbackReceiver;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.CreateWebhookRequest;
import io.quorumlb.proto.v1.WebhookSettings;
import io.quorumlb.proto.v1.WriteOptions;
import io.quorumlb.testing.Await;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Delivers the events of a dev cluster to real HTTP receivers. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class WebhookClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final DevPorts ports =
            new DevPorts(new DevPorts(24_600).nextFreeRange().orElseThrow());

    /** Retries, because an election on a busy host may reject a request. */
    private <R> R call(Function<ControlServiceBlockingStub, R> call) {
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        "127.0.0.1", ports.api(1), InsecureChannelCredentials.create())
                .build();
        long end = System.nanoTime() + TIMEOUT.toNanos();
        try {
            while (true) {
                try {
                    return call.apply(
                            ControlServiceGrpc.newBlockingStub(channel).withDeadlineAfter(Await.HANG));
                } catch (StatusRuntimeException e) {
                    if (System.nanoTime() > end) {
                        throw e;
                    }
                    LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
                }
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private void create(String name, int port) {
        var request = CreateWebhookRequest.newBuilder()
                .setName(name)
                .setOptions(WriteOptions.newBuilder().setRequestId(name))
                .setSettings(WebhookSettings.newBuilder()
                        .setUrl("http://127.0.0.1:" + port)
                        .addSecrets("whsec_" + "A".repeat(32)))
                .build();
        var _ = call(api -> api.createWebhook(request));
    }

    @Test
    void eventsSurviveAReceiverOutageAndTheLossOfTheLeader() throws Exception {
        try (var receiver = LoopbackReceiver.plain();
                var hanging = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
                var cluster = DevCluster.start(ports)) {
            assertTrue(cluster.await(DevCluster::isReady, TIMEOUT));
            ExampleManifest.apply(ports.api(1), new StartupWait(System.out, TIMEOUT));
            receiver.status = 503;
            create("hanging", hanging.getLocalPort());
            create("ops", receiver.port());
            Pool pool = cluster.model().pool("web").orElseThrow();
            Member member = cluster.model().presentMembersOf(pool.id()).getFirst();
            assertTrue(cluster.await(
                    state -> state.cluster()
                            .generation(pool.id())
                            .filter(table -> table.serves(member.id()))
                            .isPresent(),
                    TIMEOUT));
            NodeId first = cluster.names().getFirst();
            cluster.fail(new Fault(Fault.Kind.MEMBER, "web/" + member.name(), new TreeSet<>()), first);
            String rejected = receiver.next().body();

            NodeId leader = cluster.leader().orElse(first);
            cluster.fail(
                    new Fault(Fault.Kind.NODE, leader.value(), new TreeSet<>()),
                    leader.equals(first) ? cluster.names().getLast() : first);
            receiver.status = 200;

            var missing = new TreeSet<>(List.of("member.down " + member.name(), "node.down " + leader));
            List<String> bodies = new ArrayList<>();
            long sequence = 0;
            while (!missing.isEmpty()) {
                var request = receiver.next();
                if (request.status() == 200 && !bodies.contains(request.body())) {
                    bodies.add(request.body());
                    for (var event : request.data().path("events")) {
                        assertEquals(++sequence, event.path("sequence").asLong());
                        missing.remove(event.path("type").asString() + " "
                                + event.path("name").asString());
                    }
                }
            }
            assertEquals(rejected, bodies.getFirst());
        }
    }
}
