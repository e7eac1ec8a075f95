package io.quorumlb.node.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.CommittedChange;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.DevServiceGrpc;
import io.quorumlb.proto.v1.FailRequest;
import io.quorumlb.proto.v1.GetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.ListChangesRequest;
import io.quorumlb.proto.v1.ListVipsRequest;
import io.quorumlb.proto.v1.ListVipsResponse;
import io.quorumlb.proto.v1.LoadBalancerState;
import io.quorumlb.proto.v1.MoveVipRequest;
import io.quorumlb.proto.v1.MoveVipResponse;
import io.quorumlb.proto.v1.RebalanceVipsRequest;
import io.quorumlb.proto.v1.SetLoadBalancerRequest;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.Vip;
import io.quorumlb.proto.v1.VipMove;
import io.quorumlb.proto.v1.VipState;
import io.quorumlb.proto.v1.WriteOptions;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Lists, moves and fails over an IPv4 and two IPv6 VIPs through the gRPC API of a dev cluster. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OwnedVipApiTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String VIP = "10.30.0.50";
    private static final String VIP6 = "fd00:30::50";
    private static final String MANIFEST =
            """
        site {
          segments { name: 'app' prefix: '10.20.0.0/24' prefix6: 'fd00:20::/64' }
          segments {
            name: 'lan' prefix: '10.30.0.0/24' prefix6: 'fd00:30::/64'
            gateways [{ node: 'n1' address: '10.30.0.251' }, { node: 'n1' address: 'fd00:30::251' },
                      { node: 'n2' address: '10.30.0.252' }, { node: 'n2' address: 'fd00:30::252' },
                      { node: 'n3' address: '10.30.0.253' }, { node: 'n3' address: 'fd00:30::253' }]
          }
          pools { name: 'four' slots: 256 monitor { %1$s } }
          pools { name: 'six' slots: 256 monitor { %1$s } }
          members { name: 'a' pool: 'four' segment: 'app' address: '10.20.0.2:80' weight: 1 }
          members { name: 'b' pool: 'six' segment: 'app' address: '[fd00:20::2]:80' weight: 1 }
          load_balancers { name: 'shop' vip: '10.30.0.50' }
          listeners { name: 'shop' load_balancer: 'shop' port: 80 protocol: PROTOCOL_TCP pool: 'four' }
          listeners { name: 'six' vip: 'fd00:30::50' port: 80 protocol: PROTOCOL_TCP pool: 'six' }
          listeners { name: 'other' vip: 'fd00:30::51' port: 81 member_port: 81 protocol: PROTOCOL_TCP pool: 'six' }
          listeners { name: 'routed' vip: '10.99.0.10' port: 81 member_port: 81 protocol: PROTOCOL_TCP pool: 'four' }
        }
        """.formatted("type: MONITOR_TYPE_TCP interval_millis: 1000 timeout_millis: 900 rise: 1 fall: 3");

    private final DevPorts ports =
            new DevPorts(new DevPorts(23_000).nextFreeRange().orElseThrow());
    private final SortedMap<String, ManagedChannel> channels = new TreeMap<>();
    private DevCluster cluster;

    @BeforeAll
    void start() throws Exception {
        cluster = DevCluster.start(ports);
        assertTrue(cluster.await(state -> state.ready() && state.cluster().supports(Feature.VIP_OWNERSHIP), TIMEOUT));
        for (int node = 1; node <= 3; node++) {
            channels.put(
                    "n" + node,
                    Grpc.newChannelBuilderForAddress("127.0.0.1", ports.api(node), InsecureChannelCredentials.create())
                            .build());
        }
        ApplyRequest manifest = TextFormat.parse(MANIFEST, ApplyRequest.class);
        var _ = retried(() -> api("n1").apply(manifest));
    }

    @AfterAll
    void stop() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        cluster.close();
    }

    @BeforeEach
    void awaitAllAnswered() throws InterruptedException {
        cluster.faults().forEach(cluster::heal);
        assertTrue(cluster.await(state -> state.cluster().vipOwners().size() == 3, TIMEOUT));
        var _ = awaitVips("n1", vips -> vips.stream().allMatch(vip -> vip.getState() == VipState.VIP_STATE_ANSWERED));
    }

    private ControlServiceBlockingStub api(String node) {
        return ControlServiceGrpc.newBlockingStub(channels.get(node)).withDeadlineAfter(Await.HANG);
    }

    /** On a busy host an election, or a node whose report is late, may reject a request. */
    private static <R> R retried(Supplier<R> call) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return call.get();
            } catch (StatusRuntimeException e) {
                if (System.nanoTime() > end || e.getStatus().getCode() == Code.INVALID_ARGUMENT) {
                    throw e;
                }
            }
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }

    private List<Vip> awaitVips(String node, Predicate<List<Vip>> condition) {
        return retried(() -> {
            List<Vip> vips =
                    api(node).listVips(ListVipsRequest.getDefaultInstance()).getVipsList();
            if (!condition.test(vips)) {
                throw Status.ABORTED.withDescription(vips.toString()).asRuntimeException();
            }
            return vips;
        });
    }

    private Vip awaitVip(String node, String address, Predicate<Vip> condition) {
        Predicate<Vip> wanted = vip -> vip.getAddress().equals(address) && condition.test(vip);
        return awaitVips(node, vips -> vips.stream().anyMatch(wanted)).stream()
                .filter(wanted)
                .findFirst()
                .orElseThrow();
    }

    private Vip moveAndWait(String address, String to) {
        var _ = retried(() -> api("n1")
                .moveVip(MoveVipRequest.newBuilder()
                        .setAddress(address)
                        .setNode(to)
                        .build()));
        return awaitVip(
                "n1", address, vip -> vip.getOwner().equals(to) && vip.getState() == VipState.VIP_STATE_ANSWERED);
    }

    @Test
    void retriedMoveReturnsItsFirstResultAndIsAuditedAndWatched() {
        moveAndWait(VIP6, "n1");
        long index =
                api("n1").listChanges(ListChangesRequest.getDefaultInstance()).getIndex();
        var request = MoveVipRequest.newBuilder()
                .setAddress("FD00:30:0::50")
                .setNode("N2")
                .setOptions(WriteOptions.newBuilder().setRequestId("move-1"));
        MoveVipResponse first = retried(() -> api("n1").moveVip(request.build()));
        assertEquals(
                VipMove.newBuilder().setAddress(VIP6).setFrom("n1").setTo("n2").build(), first.getMove());

        Vip moved = moveAndWait(VIP6, "n3");

        assertEquals(first, retried(() -> api("n1").moveVip(request.build())));
        assertEquals("n2", moved.getPreviousOwner());
        assertEquals(moved.getRevision(), awaitVip("n1", VIP6, _ -> true).getRevision());
        CommittedChange change = api("n1")
                .listChanges(
                        ListChangesRequest.newBuilder().setAfterIndex(index).build())
                .getChangesList()
                .stream()
                .filter(entry -> entry.getWrite().getRequestId().equals("move-1"))
                .findFirst()
                .orElseThrow();
        assertEquals("n2", change.getChange().getEvents(0).getVip().getOwner());
        assertEquals("vip " + VIP6, change.getWrite().getObject());
    }

    @Test
    void rebalanceGivesEachNodeOneVipAndItsDryRunChangesNothing() {
        List.of(VIP, VIP6, "fd00:30::51").forEach(vip -> moveAndWait(vip, "n2"));
        var dryRun = RebalanceVipsRequest.newBuilder().setDryRun(true).build();

        assertFalse(
                retried(() -> api("n1").rebalanceVips(dryRun)).getMovesList().isEmpty());
        assertEquals(
                3,
                api("n1")
                        .listVips(ListVipsRequest.newBuilder().setNode("n2").build())
                        .getVipsCount());

        // A rebalance leaves out a node whose report is late, so it is repeated.
        var _ = awaitVips(
                "n1",
                vips -> api("n1")
                                        .rebalanceVips(RebalanceVipsRequest.getDefaultInstance())
                                        .getMovesCount()
                                == 0
                        && vips.stream().map(Vip::getOwner).distinct().count() == 3);
    }

    @Test
    void maintenanceMovesTheVipAndRejectsAMoveBack() {
        moveAndWait(VIP, "n3");
        var maintenance = SetNodeMaintenanceRequest.newBuilder().setNode("n3").setForce(true);
        var _ = retried(() ->
                api("n1").setNodeMaintenance(maintenance.setMaintenance(true).build()));
        try {
            Vip moved = awaitVip(
                    "n1", VIP, vip -> !vip.getOwner().equals("n3") && vip.getState() == VipState.VIP_STATE_ANSWERED);

            assertEquals("n3", moved.getPreviousOwner());
            assertTrue(api("n1")
                    .getNodeMaintenance(
                            GetNodeMaintenanceRequest.newBuilder().setNode("n3").build())
                    .getVipsList()
                    .stream()
                    .anyMatch(vip -> vip.getAddress().equals(VIP)));
            assertEquals(
                    "FAILED_PRECONDITION: VIP 10.30.0.50 cannot move: node n3 is in maintenance. See 'lbctl cluster status'",
                    rejection(VIP, "n3"));
        } finally {
            var _ = retried(() -> api("n1")
                    .setNodeMaintenance(maintenance.setMaintenance(false).build()));
        }
    }

    @Test
    void failedNodesVipMovesWithoutAPreviousOwner() {
        moveAndWait(VIP6, "n3");

        var _ = DevServiceGrpc.newBlockingStub(channels.get("n1"))
                .fail(FailRequest.newBuilder()
                        .setFault(io.quorumlb.proto.v1.Fault.newBuilder().setName("n3"))
                        .build());

        Vip moved = awaitVip(
                "n2", VIP6, vip -> !vip.getOwner().equals("n3") && vip.getState() == VipState.VIP_STATE_ANSWERED);
        assertEquals("", moved.getPreviousOwner());
    }

    @Test
    void disabledLoadBalancerWithdrawsItsVip() throws InterruptedException {
        var request = SetLoadBalancerRequest.newBuilder().setName("shop");
        var _ = retried(() -> api("n1")
                .setLoadBalancer(request.setState(LoadBalancerState.LOAD_BALANCER_STATE_DISABLED)
                        .build()));
        try {
            Vip withdrawn = awaitVip("n1", VIP, vip -> vip.getState() == VipState.VIP_STATE_WITHDRAWN);

            assertEquals("its load balancer is disabled", withdrawn.getReason());
            assertTrue(cluster.await(
                    state -> !state.gateways().vips().answered().containsKey(IpAddress.parse(VIP)), TIMEOUT));
        } finally {
            var _ = retried(() -> api("n1")
                    .setLoadBalancer(request.setState(LoadBalancerState.LOAD_BALANCER_STATE_ENABLED)
                            .build()));
        }
    }

    @Test
    void mistakesAreRejectedWithTheNextStep() {
        assertEquals("NOT_FOUND: 10.30.0.99 is not a VIP: see 'lbctl vip list'", rejection("10.30.0.99", "n1"));
        assertTrue(rejection("10.99.0.10", "n1").endsWith("so every node announces it by BGP"));
        assertTrue(rejection("shop", "n1").startsWith("INVALID_ARGUMENT"));
        assertTrue(rejection(VIP, "n7").startsWith("NOT_FOUND"));
    }

    @Test
    void listIsPagedInAddressOrder() {
        var request = ListVipsRequest.newBuilder().setPageSize(2);
        ListVipsResponse first = api("n1").listVips(request.build());
        ListVipsResponse second = api("n1")
                .listVips(request.setPageToken(first.getNextPageToken()).build());

        assertEquals(
                List.of(VIP, VIP6),
                first.getVipsList().stream().map(Vip::getAddress).toList());
        assertEquals(List.of("other"), second.getVips(0).getListenersList());
        assertEquals("", second.getNextPageToken());
    }

    /** Returns the error of a move, once the node has a leader. */
    private String rejection(String address, String node) {
        return retried(() -> {
            var error = assertThrows(
                    StatusRuntimeException.class,
                    () -> api("n1")
                            .moveVip(MoveVipRequest.newBuilder()
                                    .setAddress(address)
                                    .setNode(node)
                                    .build()));
            if (error.getStatus().getCode() == Code.UNAVAILABLE) {
                throw error;
            }
            return String.valueOf(error.getMessage());
        });
    }
}
