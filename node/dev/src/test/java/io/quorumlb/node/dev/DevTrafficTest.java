package io.quorumlb.node.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.GetTrafficHistoryRequest;
import io.quorumlb.proto.v1.GetTrafficRequest;
import io.quorumlb.proto.v1.GetTrafficResponse;
import io.quorumlb.proto.v1.TrafficStats;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Follows the simulated traffic of a dev cluster through the API, from the flows' counters to the cluster's sums. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DevTrafficTest {
    private static final NodeId N2 = new NodeId("n2");

    private final DevPorts ports =
            new DevPorts(new DevPorts(21_600).nextFreeRange().orElseThrow());
    private DevCluster cluster;
    private ManagedChannel channel;

    @BeforeAll
    void start() throws Exception {
        cluster = DevCluster.start(ports, new TreeSet<>(), true);
        assertTrue(cluster.await(DevCluster::isReady, Await.HANG));
        ExampleManifest.apply(ports.api(1), new StartupWait(System.out, Await.HANG));
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", ports.api(2), InsecureChannelCredentials.create())
                .build();
    }

    @AfterAll
    void stop() {
        channel.shutdownNow();
        cluster.close();
    }

    @AfterEach
    void heal() {
        cluster.faults().forEach(cluster::heal);
    }

    private ControlServiceBlockingStub api() {
        return ControlServiceGrpc.newBlockingStub(channel).withDeadlineAfter(Await.HANG);
    }

    private GetTrafficResponse await(Predicate<GetTrafficResponse> condition) {
        long end = System.nanoTime() + Await.HANG.toNanos();
        while (true) {
            GetTrafficResponse traffic = api().getTraffic(GetTrafficRequest.newBuilder()
                    .setIncludeMembers(true)
                    .build());
            if (condition.test(traffic)) {
                return traffic;
            }
            assertTrue(System.nanoTime() < end, traffic::toString);
            LockSupport.parkNanos(Duration.ofMillis(250).toNanos());
        }
    }

    private static TrafficStats member(GetTrafficResponse traffic, String name) {
        return traffic.getMembersList().stream()
                .filter(member -> member.getMember().equals(name))
                .findFirst()
                .orElseThrow()
                .getTraffic();
    }

    private static boolean isComplete(GetTrafficResponse traffic) {
        return traffic.getNodesList().stream().allMatch(node -> node.getError().isEmpty());
    }

    @Test
    void everyMemberAndNodeHasTrafficAndTheSumsAgree() {
        GetTrafficResponse traffic = await(now -> now.getMembersList().stream()
                        .allMatch(member -> member.getTraffic().getReceivedBitsPerSecond() > 0)
                && now.getNodesList().stream()
                        .allMatch(node -> node.getTraffic().getReturnedBitsPerSecond() > 0)
                && member(now, "wiki1").getOpenConnections() > 0
                && member(now, "wiki2").getNewConnectionsPerSecond() > 0);

        assertTrue(traffic.getSimulated());
        assertFalse(member(traffic, "media1").hasReturnedBitsPerSecond());
        assertEquals(
                member(traffic, "wiki1").getOpenConnections()
                        + member(traffic, "wiki2").getOpenConnections(),
                traffic.getTotal().getOpenConnections());
        assertEquals(
                traffic.getTotal().getReturnedBitsPerSecond(),
                traffic.getMembersList().stream()
                        .mapToDouble(member -> member.getTraffic().getReturnedBitsPerSecond())
                        .sum(),
                1);
        var history = GetTrafficHistoryRequest.newBuilder().setService("wiki").build();
        var _ = await(_ -> api().getTrafficHistory(history)
                        .getPointsList()
                        .getLast()
                        .getTraffic()
                        .getOpenConnections()
                > 0);
    }

    @Test
    @Tag("long")
    void drainedMemberKeepsItsConnectionsUntilTheyEnd() {
        var _ = await(now -> member(now, "wiki1").getOpenConnections() > 20);
        var _ = api().drainMember(DrainMemberRequest.newBuilder()
                .setPool("wiki")
                .setMember("wiki1")
                .build());

        var _ = await(now -> isComplete(now)
                && member(now, "wiki1").getNewConnectionsPerSecond() == 0
                && member(now, "wiki1").getOpenConnections() > 0);
        var _ = await(now -> isComplete(now)
                && member(now, "wiki1").getOpenConnections() == 0
                && member(now, "wiki1").getReceivedBitsPerSecond() == 0);

        var _ = api().enableMember(EnableMemberRequest.newBuilder()
                .setPool("wiki")
                .setMember("wiki1")
                .build());
    }

    @Test
    @Tag("long")
    void trafficLeavesAFailedMemberAndALostNode() {
        var _ = await(now -> member(now, "be1").getReceivedBitsPerSecond() > 0);
        cluster.fail(new Fault(Fault.Kind.MEMBER, "web/be1"), N2);
        var _ = await(now -> isComplete(now) && member(now, "be1").getReceivedBitsPerSecond() == 0);

        cluster.fail(new Fault(Fault.Kind.NODE, "n1"), N2);
        var _ = await(now -> now.getNodes(0).getError().equals("unreachable")
                && now.getServicesList().stream()
                        .allMatch(service -> service.getTraffic().getReceivedBitsPerSecond() > 0)
                && now.getTotal().getNewConnectionsPerSecond() > 0);
    }
}
