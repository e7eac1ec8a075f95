package io.quorumlb.node.api;

import static io.quorumlb.node.api.CallAssertions.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.FieldMask;
import io.grpc.Status.Code;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.CreateListenerRequest;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.DeleteCascadeRequest;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.ProbeAddress;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.UndoRequest;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import io.quorumlb.proto.v1.UpdatePoolResponse;
import io.quorumlb.proto.v1.WriteOptions;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Forwarding modes and owned VIPs through the API: warnings, and the rejections that need a node's own knowledge. */
@Tag("slow")
class ForwardingApiTest {
    private static final Site FLAT = StandaloneCluster.changed(site -> {
        site.getSegmentsBuilder(0)
                .clearGateways()
                .addGateways(address("10.20.0.241"))
                .setRouter("10.20.0.1");
        site.getPoolsBuilder(0).setForwarding(Forwarding.FORWARDING_SOURCE_NAT);
        site.getListenersBuilder(0).setVip("10.20.0.50").setPort(8080).setMaxNewConnectionsPerSecond(100);
    });

    private final StandaloneCluster cluster = new StandaloneCluster();

    ForwardingApiTest() throws IOException {
        // Only the field initializer throws.
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static Gateway address(String address) {
        return Gateway.newBuilder().setNode("n1").setAddress(address).build();
    }

    private static Site flat(Consumer<Site.Builder> change) {
        Site.Builder site = FLAT.toBuilder();
        change.accept(site);
        return site.build();
    }

    private static UpdatePoolRequest.Builder setMode(Forwarding mode) {
        return UpdatePoolRequest.newBuilder()
                .setPool(Pool.newBuilder().setName("web").setForwarding(mode))
                .setUpdateMask(FieldMask.newBuilder().addPaths("forwarding"));
    }

    private static CreateListenerRequest listener(String name, String vip) {
        return CreateListenerRequest.newBuilder()
                .setListener(Listener.newBuilder()
                        .setName(name)
                        .setPool("web")
                        .setVip(vip)
                        .setPort(8080))
                .build();
    }

    private static void assertWarns(List<String> warnings, String text) {
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.getFirst().contains(text), warnings::toString);
    }

    @Test
    void exportedManifestAppliesWithoutChanges() {
        assertEquals(List.of(), cluster.apply(FLAT).getWarningsList());
        Site exported = cluster.exported();
        assertEquals("10.20.0.1", exported.getSegments(0).getRouter());
        assertEquals(Forwarding.FORWARDING_SOURCE_NAT, exported.getPools(0).getForwarding());
        assertEquals(100, exported.getListeners(0).getMaxNewConnectionsPerSecond());
        assertEquals(List.of(), cluster.apply(exported).getChangesList());
    }

    @Test
    void modeChangeWarnsInDryRunWriteRetryAndUndo() {
        long before = cluster.apply(FLAT).getRevision();
        String warning = "pool web changes from forwarding source_nat to direct, which breaks its established";
        UpdatePoolRequest.Builder request = setMode(Forwarding.FORWARDING_DIRECT)
                .setOptions(WriteOptions.newBuilder().setRequestId("once"));

        assertWarns(cluster.api().updatePool(request.setDryRun(true).build()).getWarningsList(), warning);
        assertEquals(before, cluster.revision());

        UpdatePoolResponse changed =
                cluster.api().updatePool(request.setDryRun(false).build());
        assertWarns(changed.getWarningsList(), warning);
        assertEquals(
                List.of("forwarding source_nat -> direct"),
                changed.getChanges(0).getDetailsList());
        assertEquals(changed, cluster.api().updatePool(request.build()));

        var undone = cluster.api()
                .undo(UndoRequest.newBuilder()
                        .setRevision(changed.getRevision())
                        .build());
        assertWarns(undone.getWarningsList(), "from forwarding direct to source_nat");
    }

    @Test
    void manifestWithoutAModeShowsTheReturnToNat() {
        Site routed = flat(site -> site.getListenersBuilder(0).setVip("10.99.0.10"));
        var _ = cluster.apply(routed);
        Site.Builder plain = routed.toBuilder();
        plain.getPoolsBuilder(0).clearForwarding();

        var plan = cluster.api()
                .apply(ApplyRequest.newBuilder().setSite(plain).setDryRun(true).build());
        assertEquals(List.of("SET POOL web forwarding source_nat -> nat"), StandaloneCluster.describe(plan));
        assertWarns(plan.getWarningsList(), "must route their replies through the segment's gateways");
    }

    @Test
    void removingASourceAddressWarnsAndAddingOneDoesNot() {
        var _ = cluster.apply(FLAT);
        Site more = flat(site -> site.getSegmentsBuilder(0).addSourceAddresses(address("10.20.0.242")));
        assertEquals(List.of(), cluster.apply(more).getWarningsList());
        assertWarns(cluster.apply(FLAT).getWarningsList(), "takes 10.20.0.242 from its node");
    }

    @Test
    void newVipOfADirectPoolWarnsThatMembersNeedIt() {
        var _ = cluster.apply(flat(site -> site.getPoolsBuilder(0).setForwarding(Forwarding.FORWARDING_DIRECT)));
        assertWarns(
                cluster.api().createListener(listener("second", "10.20.0.51")).getWarningsList(),
                "probes its members at 10.20.0.51 too");
    }

    @Test
    void listenerOnTheVipOfADirectPoolWarnsThatItsServersCannotCallIt() {
        Site.Builder site = FLAT.toBuilder();
        site.getPoolsBuilder(0).setForwarding(Forwarding.FORWARDING_DIRECT);
        var _ = cluster.apply(site.build());

        site.addPools(FLAT.getPools(0).toBuilder().setName("db"));
        site.addListeners(listener("db", "10.20.0.50").getListener().toBuilder()
                .setPool("db")
                .setPort(5432));
        assertWarns(cluster.apply(site.build()).getWarningsList(), "so they cannot call listener db");

        site.getMembersBuilder(0).setWeight(7);
        assertEquals(List.of(), cluster.apply(site.build()).getWarningsList());
    }

    @Test
    void manifestWarnsWheneverMembersOfADirectPoolNeedASetup() {
        Site.Builder site = FLAT.toBuilder();
        // Probes of the members' own addresses cannot detect a missing VIP.
        site.getPoolsBuilder(0)
                .setForwarding(Forwarding.FORWARDING_DIRECT)
                .getMonitorBuilder()
                .setAddress(ProbeAddress.PROBE_ADDRESS_MEMBER);
        assertWarns(
                cluster.apply(site.build()).getWarningsList(), "must hold 10.20.0.50: 'lbctl pool member-setup web'");

        site.addListeners(listener("second", "10.20.0.51").getListener());
        assertWarns(cluster.apply(site.build()).getWarningsList(), "must hold 10.20.0.51:");

        site.addMembers(site.getMembers(0).toBuilder().setName("added").setAddress("10.20.0.99:8080"));
        assertWarns(cluster.apply(site.build()).getWarningsList(), "must hold 10.20.0.50, 10.20.0.51:");

        site.getMembersBuilder(0).setWeight(7);
        site.getListenersBuilder(0).setMaxNewConnectionsPerSecond(7);
        site.getPoolsBuilder(0).putLabels("team", "shop");
        assertEquals(List.of(), cluster.apply(site.build()).getWarningsList());
    }

    @Test
    void explicitNatIsRejectedOnASharedLink() throws InterruptedException {
        cluster.node.shareSegment();
        String reason = "which is a shared link on node 'n1'";
        Site routed = flat(site -> site.getListenersBuilder(0).setVip("10.99.0.10"));
        Site.Builder nat = routed.toBuilder();
        nat.getPoolsBuilder(0).setForwarding(Forwarding.FORWARDING_NAT);
        refused(Code.INVALID_ARGUMENT, "pools[web]: pool 'web' has forwarding nat", () -> cluster.apply(nat.build()));

        var _ = cluster.apply(routed);
        refused(
                Code.INVALID_ARGUMENT,
                reason,
                () -> cluster.api()
                        .updatePool(setMode(Forwarding.FORWARDING_NAT).build()));
        refused(
                Code.INVALID_ARGUMENT,
                reason,
                () -> cluster.api()
                        .createPool(CreatePoolRequest.newBuilder()
                                .setPool(Pool.newBuilder()
                                        .setName("copy")
                                        .setFollow("web")
                                        .setForwarding(Forwarding.FORWARDING_NAT)
                                        .setPort(81))
                                .build()));
    }

    @Test
    void addressesOfNodesAndNeighboursAreRejected() throws InterruptedException {
        cluster.node.shareSegment();
        var segment = FLAT.getSegments(0).toBuilder();
        refused(
                Code.INVALID_ARGUMENT,
                "10.20.0.251 is in use by node 'n1'",
                () -> cluster.api()
                        .createSegment(CreateSegmentRequest.newBuilder()
                                .setSegment(segment.setGateways(0, address("10.20.0.251")))
                                .build()));

        Site oneMember =
                flat(site -> site.removeMembers(1).getPoolsBuilder(0).setForwarding(Forwarding.FORWARDING_DIRECT));
        var _ = cluster.apply(oneMember);
        String neighbour = "10.20.0.3 is in use by a host (02:00:00:00:02:03) on p2";
        refused(Code.INVALID_ARGUMENT, neighbour, () -> cluster.api().createListener(listener("x", "10.20.0.3")));
        Site.Builder source = oneMember.toBuilder();
        source.getSegmentsBuilder(0).addSourceAddresses(address("10.20.0.3"));
        refused(Code.INVALID_ARGUMENT, neighbour, () -> cluster.apply(source.build()));
    }

    @Test
    void nodeCanBeADirectMember() throws IOException, InterruptedException {
        Site direct =
                flat(site -> site.removeMembers(1).getPoolsBuilder(0).setForwarding(Forwarding.FORWARDING_DIRECT));
        var self = SampleRequests.member("self", "10.20.0.251:8080");
        cluster.node.shareSegment();
        var _ = cluster.apply(direct);
        var _ = cluster.api().createMember(self);
        assertEquals(2, cluster.exported().getMembersCount());
    }

    @Test
    void cascadeDeletesTheListenersOnASegmentsVips() {
        var _ = cluster.apply(FLAT);
        var _ = cluster.api()
                .deleteCascade(DeleteCascadeRequest.newBuilder()
                        .setKind(ObjectKind.OBJECT_KIND_SEGMENT)
                        .setName("p2")
                        .build());
        Site left = cluster.exported();
        assertEquals(
                List.of(0, 0, 1), List.of(left.getSegmentsCount(), left.getListenersCount(), left.getPoolsCount()));
    }
}
