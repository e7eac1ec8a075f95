package io.quorumlb.node.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.FieldMask;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.node.api.NodeJsProgram;
import io.quorumlb.node.cli.DevMode;
import io.quorumlb.proto.v1.ConnectionTableState;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.CreateMemberRequest;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.DeletePoolRequest;
import io.quorumlb.proto.v1.DevServiceGrpc;
import io.quorumlb.proto.v1.DevServiceGrpc.DevServiceBlockingStub;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.ExplainMemberRequest;
import io.quorumlb.proto.v1.FailRequest;
import io.quorumlb.proto.v1.Fault;
import io.quorumlb.proto.v1.FaultKind;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.GetNodeStatusRequest;
import io.quorumlb.proto.v1.HealRequest;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.proto.v1.ListVipsRequest;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.TracePacketRequest;
import io.quorumlb.proto.v1.TracedPacket;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import io.quorumlb.proto.v1.Vip;
import io.quorumlb.proto.v1.VipState;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a dev cluster through its gRPC API. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DevClusterTest {
    private static final Duration TIMEOUT = Await.HANG;

    private final DevPorts ports =
            new DevPorts(new DevPorts(21_000).nextFreeRange().orElseThrow());
    private DevCluster cluster;

    @BeforeAll
    void start() throws Exception {
        cluster = DevCluster.start(ports);
        assertTrue(cluster.await(DevCluster::isReady, TIMEOUT));
        ExampleManifest.apply(ports.api(1), new StartupWait(System.out, TIMEOUT));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @AfterEach
    void healAll() {
        cluster.faults().forEach(cluster::heal);
        eventually(
                "converged",
                () -> at(1, (node, _) -> node.getClusterStatus(GetClusterStatusRequest.getDefaultInstance()))
                        .getConverged());
    }

    private interface Call<R> {
        R with(ControlServiceBlockingStub node, DevServiceBlockingStub dev);
    }

    private <R> R at(int node, Call<R> call) {
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        "127.0.0.1", ports.api(node), InsecureChannelCredentials.create())
                .build();
        try {
            return call.with(
                    ControlServiceGrpc.newBlockingStub(channel).withDeadlineAfter(Await.HANG),
                    DevServiceGrpc.newBlockingStub(channel).withDeadlineAfter(Await.HANG));
        } finally {
            channel.shutdownNow();
        }
    }

    private static void eventually(String what, BooleanSupplier so) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!so.getAsBoolean()) {
            assertTrue(System.nanoTime() < end, what);
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }

    private MemberStatus member(int node, String pool, String name) {
        return at(
                        node,
                        (api, _) -> api.listMembers(ListMembersRequest.newBuilder()
                                .setPool(pool)
                                .setName(name)
                                .build()))
                .getMembers(0);
    }

    /** A node that was not asked for a change may not know of it yet. */
    private boolean serves(int node, String pool, String name) {
        try {
            return member(node, pool, name).getSlots() > 0;
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    private Fault fail(int queried, FaultKind kind, String name, String... seenBy) {
        Fault.Builder fault = Fault.newBuilder().setKind(kind).setName(name);
        for (String node : seenBy) {
            fault.addSeenBy(node);
        }
        return at(
                        queried,
                        (_, dev) -> dev.fail(
                                FailRequest.newBuilder().setFault(fault).build()))
                .getFault();
    }

    @Test
    void failedMemberGetsNoTrafficUntilHealed() {
        fail(1, FaultKind.FAULT_KIND_UNSPECIFIED, "web/be1");
        eventually("be1 is out", () -> member(2, "web", "be1").getSlots() == 0);
        at(2, (_, dev) -> dev.heal(HealRequest.newBuilder().setName("web/be1").build()));
        eventually("be1 is back", () -> serves(3, "web", "be1"));
    }

    @Test
    void failedMemberKeepsItsConnectionsWhileThePoolDrainsOnFailure() {
        setOnFailure(OnFailure.ON_FAILURE_DRAIN);
        fail(1, FaultKind.FAULT_KIND_UNSPECIFIED, "wiki/wiki1");
        eventually(
                "wiki1 keeps its connections", () -> member(2, "wiki", "wiki1").getKeepsConnections());
        assertEquals(0, member(2, "wiki", "wiki1").getSlots());
        var why = ExplainMemberRequest.newBuilder()
                .setPool("wiki")
                .setMember("wiki1")
                .build();
        String explained = at(2, (api, _) -> api.explainMember(why)).getRulingDetail();
        assertTrue(explained.contains("keeps its established connections"), explained);
        String status = at(2, (api, _) -> api.listServices(ListServicesRequest.getDefaultInstance()))
                .toString();
        assertTrue(status.contains("keeps its connections"), status);

        setOnFailure(OnFailure.ON_FAILURE_RESET);
        eventually(
                "its connections are released",
                () -> !member(2, "wiki", "wiki1").getKeepsConnections());
        cluster.faults().forEach(cluster::heal);
        eventually("wiki1 is back", () -> serves(1, "wiki", "wiki1"));
    }

    private void setOnFailure(OnFailure value) {
        at(
                1,
                (api, _) -> api.updatePool(UpdatePoolRequest.newBuilder()
                        .setPool(Pool.newBuilder().setName("wiki").setOnFailure(value))
                        .setUpdateMask(FieldMask.newBuilder().addPaths("on_failure"))
                        .build()));
    }

    @Test
    void drainIsVerifiedAfterLinkedPoolsApplyIt() {
        at(
                1,
                (api, _) -> api.createPool(CreatePoolRequest.newBuilder()
                        .setPool(Pool.newBuilder()
                                .setName("web-tls")
                                .setSlots(1024)
                                .setFollow("web")
                                .setPort(443)
                                .setMonitor(HealthMonitor.newBuilder()
                                        .setType(MonitorType.MONITOR_TYPE_TCP)
                                        .setIntervalMillis(1000)
                                        .setTimeoutMillis(500)
                                        .setRise(2)
                                        .setFall(3)))
                        .build()));
        eventually("all serve", () -> serves(2, "web-tls", "be1"));
        long revision = at(
                        1,
                        (api, _) -> api.drainMember(DrainMemberRequest.newBuilder()
                                .setPool("web")
                                .setMember("be1")
                                .build()))
                .getRevision();
        assertTrue(at(
                        1,
                        (api, _) -> api.waitForGeneration(WaitForGenerationRequest.newBuilder()
                                .setPool("web")
                                .setRevision(revision)
                                .build()))
                .getProven());
        assertEquals(0, member(1, "web-tls", "be1").getSlots());
        at(
                1,
                (api, _) -> api.enableMember(EnableMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .build()));
        at(
                1,
                (api, _) -> api.deletePool(
                        DeletePoolRequest.newBuilder().setName("web-tls").build()));
    }

    /** A drain hands slots over: a connection that begins goes by another way through the switch. */
    @Test
    void traceMatchesSlotTableDuringHandover() {
        assertTrue(
                at(1, (api, _) -> api.listServices(ListServicesRequest.getDefaultInstance())).getServicesList().stream()
                        .allMatch(service -> service.getSinceMillis() > 0),
                "since when");
        at(
                1,
                (api, _) -> api.drainMember(DrainMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be2")
                        .build()));
        eventually("it is out", () -> member(1, "web", "be2").getSlots() == 0);
        for (int port = 1_000; port < 1_020; port++) {
            var packet = TracedPacket.newBuilder()
                    .setProtocol(6)
                    .setSourceAddress("192.0.2.1")
                    .setSourcePort(port)
                    .setDestinationAddress("10.99.0.10")
                    .setDestinationPort(80);
            var request = TracePacketRequest.newBuilder().setPacket(packet).build();
            eventually(
                    "all agree",
                    () -> at(1, (api, _) -> api.tracePacket(request)).getDisagreementsCount() == 0);
        }
        at(
                1,
                (api, _) -> api.enableMember(EnableMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be2")
                        .build()));
    }

    @ParameterizedTest
    @CsvSource({"10.60.0.50, 80, wiki", "10.60.0.51, 443, media"})
    void everySwitchForwardsToBothMembersOfAnOwnedVip(String vip, int port, String pool) {
        Set<String> reached = new TreeSet<>();
        for (int source = 1_000; source < 1_016; source++) {
            var request = TracePacketRequest.newBuilder()
                    .setPacket(TracedPacket.newBuilder()
                            .setProtocol(6)
                            .setSourceAddress("10.60.0.99")
                            .setSourcePort(source)
                            .setDestinationAddress(vip)
                            .setDestinationPort(port))
                    .build();
            var response = at(1, (api, _) -> api.tracePacket(request));
            assertEquals(List.of(), response.getDisagreementsList());
            response.getTracesList().stream()
                    .filter(trace -> trace.getFound().hasPort())
                    .forEach(trace -> {
                        reached.add(trace.getMember());
                        String gateway = "10.60.0.25" + trace.getNode().substring(1);
                        assertEquals(
                                pool.equals("wiki") ? List.of(gateway) : List.of(), trace.getSourceAddressesList());
                    });
        }
        assertEquals(Set.of(pool + 1, pool + 2), reached);
    }

    @Test
    void traceOfADroppedPacketAgreesAndNamesTheReason() {
        var request = TracePacketRequest.newBuilder()
                .setPacket(TracedPacket.newBuilder()
                        .setProtocol(6)
                        .setSourceAddress("192.0.2.9")
                        .setSourcePort(1_000)
                        .setDestinationAddress("10.99.0.10")
                        .setDestinationPort(81))
                .build();
        var response = at(1, (api, _) -> api.tracePacket(request));
        assertEquals(List.of(), response.getDisagreementsList());
        assertEquals(
                "dropped by table 8: no listener on the VIP matches",
                response.getTraces(0).getFound().getDrop());
    }

    @Test
    void ownedVipMovesWhenItsOwnerFails() {
        eventually("the VIP is answered", () -> wikiVip(1).getState() == VipState.VIP_STATE_ANSWERED);
        String owner = wikiVip(1).getOwner();
        int other = Integer.parseInt(owner.substring(1)) % DevPorts.NODES + 1;
        fail(other, FaultKind.FAULT_KIND_NODE, owner);
        eventually("another node answers", () -> {
            Vip vip = wikiVip(other);
            return vip.getState() == VipState.VIP_STATE_ANSWERED
                    && !vip.getOwner().equals(owner);
        });
    }

    /** Pool wiki uses source NAT, so its connections are always tracked. */
    @Test
    void rebootedNodeFetchesTheConnectionTableFromAPeer() throws IOException {
        fail(1, FaultKind.FAULT_KIND_NODE, "n3");
        cluster.faults().forEach(cluster::heal);

        var own = GetNodeStatusRequest.newBuilder().setNode("n3").build();
        eventually(
                "its table is complete",
                () -> at(3, (api, _) -> api.getNodeStatus(own))
                                .getStatus()
                                .getReport()
                                .getDatapath()
                                .getConnectionTable()
                                .getState()
                        == ConnectionTableState.CONNECTION_TABLE_STATE_COMPLETE);

        try (var page = URI.create("http://127.0.0.1:%d/metrics".formatted(ports.http(3)))
                .toURL()
                .openStream()) {
            String metrics = new String(page.readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(metrics.contains("quorumlb_events_total{code=\"connection-table-transferred\""), metrics);
        }
    }

    private Vip wikiVip(int node) {
        return at(node, (api, _) -> api.listVips(ListVipsRequest.getDefaultInstance()))
                .getVips(0);
    }

    @Test
    void writesSurviveLeaderLossAndLastNodeCannotBeKilled() {
        int leader = Integer.parseInt(cluster.leader().orElseThrow().value().substring(1));
        int other = leader % DevPorts.NODES + 1;
        int last = other % DevPorts.NODES + 1;
        assertEquals(
                "n" + leader, fail(other, FaultKind.FAULT_KIND_NODE, "leader").getName());
        at(
                other,
                (api, _) -> api.drainMember(DrainMemberRequest.newBuilder()
                        .setPool("mail")
                        .setMember("mx1")
                        .build()));
        fail(last, FaultKind.FAULT_KIND_NODE, "n" + other);
        StatusRuntimeException refused =
                assertThrows(StatusRuntimeException.class, () -> fail(last, FaultKind.FAULT_KIND_NODE, "n" + last));
        assertEquals(
                "n%d is the last running node: heal another one first, or freeze it instead".formatted(last),
                refused.getStatus().getDescription());
        at(last, (_, dev) -> dev.heal(HealRequest.getDefaultInstance()));
        eventually(
                "the old leader has heard", () -> member(leader, "mail", "mx1").getSlots() == 0);
    }

    @Test
    void loopbackMemberIsProbed() throws IOException {
        try (var server = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"))) {
            at(
                    1,
                    (api, _) -> api.createMember(CreateMemberRequest.newBuilder()
                            .setMember(Member.newBuilder()
                                    .setPool("mail")
                                    .setName("mine")
                                    .setSegment("loopback")
                                    .setAddress("127.0.0.1:" + server.getLocalPort())
                                    .setWeight(100))
                            .build()));
            eventually("it serves", () -> serves(2, "mail", "mine"));
        }
        eventually("its port is closed", () -> member(2, "mail", "mine").getSlots() == 0);
        assertEquals(
                "connection refused",
                member(1, "mail", "mine").getObservations(0).getDetail());
    }

    @Test
    void frozenNodeServesOnlyTheDevService() {
        fail(2, FaultKind.FAULT_KIND_FROZEN, "n2");
        StatusRuntimeException silent = assertThrows(
                StatusRuntimeException.class,
                () -> at(
                        2,
                        (api, _) -> api.withDeadlineAfter(300, TimeUnit.MILLISECONDS)
                                .getClusterStatus(GetClusterStatusRequest.getDefaultInstance())));
        assertEquals(Status.Code.DEADLINE_EXCEEDED, silent.getStatus().getCode());
        at(2, (_, dev) -> dev.heal(HealRequest.newBuilder().setName("n2").build()));
        assertEquals(
                "n2",
                at(2, (api, _) -> api.getClusterStatus(GetClusterStatusRequest.getDefaultInstance()))
                        .getAnsweredBy());
    }

    @Test
    void partitionedLeaderIsReplaced() {
        String cut = fail(1, FaultKind.FAULT_KIND_LINK, "leader").getName();
        eventually(
                "another one leads",
                () -> cluster.leader()
                        .filter(leader -> !leader.value().equals(cut))
                        .isPresent());
    }

    @Test
    void clientInAnotherLanguageDeploys() throws Exception {
        NodeJsProgram.requireInstalled();
        NodeJsProgram client = NodeJsProgram.run("orchestrate.js", "--endpoint", "127.0.0.1:" + ports.api(2));
        assertEquals(0, client.status(), client.output());
    }

    @Test
    void portInUseErrorSuggestsFreeRange() {
        IOException refused = assertThrows(
                IOException.class, () -> new DevProgram().run(new DevMode.Options(ports.first(), true), System.out));
        assertEquals(
                "port %d on 127.0.0.1 is in use, perhaps by another cluster: stop that process, or use other ports: lbnode dev --port %d"
                        .formatted(ports.first(), ports.nextFreeRange().orElseThrow()),
                refused.getMessage());
    }
}
