package io.quorumlb.node.api;

import static io.quorumlb.node.api.CallAssertions.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.CreateListenerRequest;
import io.quorumlb.proto.v1.CreateLoadBalancerRequest;
import io.quorumlb.proto.v1.CreateMemberRequest;
import io.quorumlb.proto.v1.DeleteLoadBalancerRequest;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ListHealthMonitorsRequest;
import io.quorumlb.proto.v1.ListListenersRequest;
import io.quorumlb.proto.v1.ListLoadBalancersRequest;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.LoadBalancerState;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.SetHealthMonitorRequest;
import io.quorumlb.proto.v1.SetLabelsRequest;
import io.quorumlb.proto.v1.SetLoadBalancerRequest;
import io.quorumlb.proto.v1.WriteOptions;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes to single objects: labels, weights, monitors, load balancers, and object revision preconditions. */
class ObjectWritesTest {
    private final StandaloneNode node = StandaloneNode.leading();

    ObjectWritesTest() throws IOException {
        var site = io.quorumlb.proto.v1.Site.newBuilder()
                .addSegments(SampleRequests.SEGMENT.getSegment())
                .addPools(SampleRequests.POOL.getPool())
                .addMembers(wanted("be1").putLabels("parity", "odd"));
        var _ = node.api().apply(ApplyRequest.newBuilder().setSite(site).build());
    }

    @AfterEach
    void close() {
        node.close();
    }

    private static Member.Builder wanted(String name) {
        return Member.newBuilder()
                .setName(name)
                .setPool("web")
                .setSegment("p2")
                .setAddress("10.20.0.%s:8080".formatted(name.substring(2)));
    }

    private Member member(String name) {
        return node.api()
                .listMembers(ListMembersRequest.newBuilder()
                        .setPool("web")
                        .setName(name)
                        .build())
                .getMembers(0)
                .getMember();
    }

    @Test
    void labelsAreSetAtTheExpectedRevision() {
        long seen = member("be1").getRevision();
        var set = SetLabelsRequest.newBuilder()
                .setKind(ObjectKind.OBJECT_KIND_MEMBER)
                .setName("web/be1")
                .putLabels("rack", "7")
                .setOptions(WriteOptions.newBuilder().setExpectedObjectRevision(seen));
        assertEquals(2, node.api().setLabels(set.build()).getRevision());
        assertEquals(2, member("be1").getRevision());
        assertEquals("7", member("be1").getLabelsOrThrow("rack"));
        assertEquals(1, member("be1").getLabelsCount(), "all it has");
        refused(
                Code.ABORTED,
                "members[web/be1] was last changed by revision 2, but 1 was expected",
                () -> node.api().setLabels(set.putLabels("rack", "8").build()));
        refused(
                Code.INVALID_ARGUMENT,
                "label key 'Rack'",
                () -> node.api()
                        .setLabels(set.putLabels("Rack", "8").clearOptions().build()));
        refused(
                Code.INVALID_ARGUMENT,
                "kind is OBJECT_KIND_UNSPECIFIED",
                () -> node.api()
                        .setLabels(SetLabelsRequest.newBuilder().setName("x").build()));
        refused(
                Code.INVALID_ARGUMENT,
                "applies only to a write of one object",
                () -> node.api()
                        .apply(ApplyRequest.newBuilder()
                                .setOptions(WriteOptions.newBuilder().setExpectedObjectRevision(1))
                                .build()));
    }

    @ParameterizedTest
    @CsvSource({", 100", "0, 0", "7, 7"})
    void aNewMemberWithoutAWeightHasAHundred(Integer weight, int expected) {
        var wanted = wanted("be100");
        var applied = wanted("be101");
        if (weight != null) {
            wanted.setWeight(weight);
            applied.setWeight(weight);
        }
        node.api()
                .createMember(CreateMemberRequest.newBuilder().setMember(wanted).build());
        node.api()
                .apply(ApplyRequest.newBuilder()
                        .setSite(io.quorumlb.proto.v1.Site.newBuilder().addMembers(applied))
                        .build());
        assertEquals(expected, member("be100").getWeight());
        assertEquals(expected, member("be101").getWeight());
        assertTrue(member("be101").hasWeight());
    }

    @Test
    void existingMemberKeepsItsWeightUnlessTheManifestSetsOne() {
        var site =
                io.quorumlb.proto.v1.Site.newBuilder().addMembers(wanted("be1").setWeight(30));
        node.api().apply(ApplyRequest.newBuilder().setSite(site).build());
        site.getMembersBuilder(0).clearWeight().putLabels("new", "");
        node.api().apply(ApplyRequest.newBuilder().setSite(site).build());
        assertEquals(30, member("be1").getWeight());
        assertEquals(1, member("be1").getLabelsCount(), "labels are what the site says");
        site.getMembersBuilder(0).setWeight(0);
        var last = node.api().apply(ApplyRequest.newBuilder().setSite(site).build());
        assertEquals(List.of("weight 30 -> 0"), last.getChanges(0).getDetailsList());
        assertEquals(0, member("be1").getWeight());
    }

    @Test
    void monitorIsReplacedAtTheExpectedRevision() {
        var tcp = HealthMonitor.newBuilder()
                .setType(MonitorType.MONITOR_TYPE_TCP)
                .setIntervalMillis(1_000)
                .setTimeoutMillis(500)
                .setRise(2)
                .setFall(3);
        var set = SetHealthMonitorRequest.newBuilder()
                .setPool("web")
                .setMonitor(tcp)
                .setOptions(WriteOptions.newBuilder().setExpectedObjectRevision(1));
        assertEquals(2, node.api().setHealthMonitor(set.build()).getRevision());
        var present = node.api().listHealthMonitors(ListHealthMonitorsRequest.getDefaultInstance());
        assertEquals(
                tcp.setFastIntervalMillis(200).build(), present.getMonitors(0).getMonitor());
        assertEquals(2, present.getMonitors(0).getRevision());
        assertEquals(
                tcp.build(),
                node.api()
                        .listPools(ListPoolsRequest.getDefaultInstance())
                        .getPools(0)
                        .getMonitor());
        refused(
                Code.ABORTED,
                "pools[web] was last changed by revision 2, but 1 was expected",
                () -> node.api()
                        .setHealthMonitor(
                                set.setMonitor(SampleRequests.POOL.getPool().getMonitor())
                                        .build()));
        set.clearOptions();
        assertEquals(
                2,
                node.api().setHealthMonitor(set.setMonitor(tcp).build()).getRevision(),
                "what is so already changes nothing");
        refused(
                Code.INVALID_ARGUMENT,
                "monitor is required",
                () -> node.api().setHealthMonitor(set.clearMonitor().build()));
        refused(
                Code.INVALID_ARGUMENT,
                "monitor timeout 2000 ms is outside 10..1000 ms",
                () -> node.api()
                        .setHealthMonitor(
                                set.setMonitor(tcp.setTimeoutMillis(2_000)).build()));
        refused(
                Code.NOT_FOUND,
                "pool 'wbe' does not exist",
                () -> node.api()
                        .setHealthMonitor(set.setPool("wbe")
                                .setMonitor(SampleRequests.POOL.getPool().getMonitor())
                                .build()));
    }

    private static CreateListenerRequest listener(String name, String owner) {
        return CreateListenerRequest.newBuilder()
                .setListener(Listener.newBuilder()
                        .setName(name)
                        .setLoadBalancer(owner)
                        .setProtocol(Protocol.PROTOCOL_TCP)
                        .setPort(80)
                        .setPool("web"))
                .build();
    }

    @Test
    void aListenerTakesTheVipOfItsLoadBalancer() {
        var api = node.api();
        var shop =
                LoadBalancer.newBuilder().setName("shop").setVip("10.99.0.20").setDescription("the shop");
        assertEquals(
                1,
                api.createLoadBalancer(CreateLoadBalancerRequest.newBuilder()
                                .setLoadBalancer(shop)
                                .build())
                        .getId());
        api.createListener(listener("www", "shop"));
        Listener www =
                api.listListeners(ListListenersRequest.getDefaultInstance()).getListeners(0);
        assertEquals("10.99.0.20", www.getVip());
        assertEquals("shop", www.getLoadBalancer());
        refused(
                Code.NOT_FOUND,
                "load balancer 'stop' does not exist",
                () -> api.createListener(listener("tls", "stop")));
        api.createLoadBalancer(CreateLoadBalancerRequest.newBuilder()
                .setLoadBalancer(LoadBalancer.newBuilder()
                        .setName("both")
                        .setVip("10.99.0.21")
                        .setVip6("fd00:99::21"))
                .build());
        refused(
                Code.INVALID_ARGUMENT,
                "load balancer 'both' has two",
                () -> api.createListener(listener("tls", "both")));
        refused(
                Code.FAILED_PRECONDITION,
                "load balancer 'shop' is used by listener 'www'",
                () -> api.deleteLoadBalancer(
                        DeleteLoadBalancerRequest.newBuilder().setName("shop").build()));
        api.setLoadBalancer(SetLoadBalancerRequest.newBuilder()
                .setName("shop")
                .setState(LoadBalancerState.LOAD_BALANCER_STATE_DISABLED)
                .build());
        LoadBalancer listed = api.listLoadBalancers(
                        ListLoadBalancersRequest.newBuilder().setName("shop").build())
                .getLoadBalancers(0);
        assertEquals(LoadBalancerState.LOAD_BALANCER_STATE_DISABLED, listed.getState());
        assertEquals("the shop", listed.getDescription());
    }

    @Test
    void manifestWithLoadBalancersRoundTripsAndKeepsTheirState() {
        var api = node.api();
        var site = io.quorumlb.proto.v1.Site.newBuilder()
                .addLoadBalancers(LoadBalancer.newBuilder()
                        .setName("shop")
                        .setVip("10.99.0.20")
                        .putLabels("tier", "web"))
                .addListeners(listener("www", "shop").getListener());
        api.apply(ApplyRequest.newBuilder().setSite(site).build());
        api.setLoadBalancer(SetLoadBalancerRequest.newBuilder()
                .setName("shop")
                .setState(LoadBalancerState.LOAD_BALANCER_STATE_DISABLED)
                .build());
        assertEquals(
                0, api.apply(ApplyRequest.newBuilder().setSite(site).build()).getChangesCount(), "it keeps its state");
        var exported = api.export(ExportRequest.getDefaultInstance()).getSite();
        assertEquals(
                0,
                api.apply(ApplyRequest.newBuilder()
                                .setSite(exported)
                                .setPrune(true)
                                .build())
                        .getChangesCount());
        site.getLoadBalancersBuilder(0).setVip("10.99.0.22");
        refused(
                Code.INVALID_ARGUMENT,
                "load_balancers[shop]: the VIPs cannot change from 10.99.0.20 to 10.99.0.22",
                () -> api.apply(ApplyRequest.newBuilder().setSite(site).build()));
    }
}
