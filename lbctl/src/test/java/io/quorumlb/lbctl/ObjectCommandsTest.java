package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.quorumlb.client.manifest.ManifestException;
import io.quorumlb.client.manifest.ManifestReader;
import io.quorumlb.client.manifest.ManifestWriter;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ChangeVerb;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.GuardOverride;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ListListenersResponse;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolGuards;
import io.quorumlb.proto.v1.RunningHandover;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.UpdateMemberRequest;
import io.quorumlb.proto.v1.UpdateMemberResponse;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import io.quorumlb.proto.v1.UpdatePoolResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests paged lists, selectors, wide tables, show and set. */
class ObjectCommandsTest {
    private static final ApplyResponse DONE = ApplyResponse.newBuilder()
            .setRevision(18)
            .addChanges(ObjectChange.newBuilder()
                    .setKind(ObjectKind.OBJECT_KIND_POOL)
                    .setName("web")
                    .setVerb(ChangeVerb.CHANGE_VERB_SET)
                    .addDetails("min_eligible 1 -> 2"))
            .build();

    private final FakeNode node = new FakeNode();

    @AfterEach
    void stop() {
        node.close();
    }

    private static ListPoolsResponse pools(String next, String... names) {
        var page = ListPoolsResponse.newBuilder().setRevision(17).setNextPageToken(next);
        for (String name : names) {
            page.addPools(Pool.newBuilder().setName(name).setId(page.getPoolsCount() + 1));
        }
        return page.build();
    }

    @Test
    void listFetchesAllPages() throws Exception {
        node.answers("ListPools", pools("t1", "a", "b"))
                .answers("ListPools", pools("t2", "c"))
                .answers("ListPools", pools("", "d"));
        CommandResult ran =
                CommandResult.at(node, "-o json pool list -l site=a,!old").endsWith(ExitCode.SUCCESS);
        var all = ListPoolsResponse.newBuilder();
        JsonFormat.parser().merge(ran.out(), all);
        assertEquals(
                List.of("a", "b", "c", "d"),
                all.getPoolsList().stream().map(Pool::getName).toList());
        assertEquals("", all.getNextPageToken());
        assertEquals(
                Stream.of("", "t1", "t2")
                        .map(token -> ListPoolsRequest.newBuilder()
                                .setLabelSelector("site=a,!old")
                                .setPageToken(token)
                                .build())
                        .toList(),
                node.requests());
    }

    @Test
    void endlessPaginationIsAborted() {
        node.answers("ListPools", pools("t1", "a"));
        CommandResult.at(node, "pool list").endsWith(ExitCode.UNKNOWN).prints("repeated a page token");
    }

    @Test
    void wideTablesHaveLabelsRevisionAndId() {
        node.answers("ListLoadBalancers", ObjectSamples.loadBalancers());
        CommandResult.at(node, "lb list -o wide").endsWith(ExitCode.SUCCESS).writesGolden("lbs-wide.txt");
        node.answers("ListMembers", ObjectSamples.members());
        String wide = CommandResult.at(node, "member list -o wide").out();
        assertTrue(wide.lines().findFirst().orElseThrow().endsWith("LABELS  REVISION  ID"), wide);
    }

    @Test
    void listenerShowsTheHashThatClientAffinityImplies() {
        node.answers(
                "ListListeners",
                ListListenersResponse.newBuilder()
                        .addListeners(ObjectSamples.listeners().getListeners(0))
                        .addSourceHashedListeners("web-http")
                        .build());
        assertTrue(CommandResult.at(node, "listener list -o wide").out().contains(" source-address "));
        assertTrue(CommandResult.at(node, "listener show web-http")
                .out()
                .matches("(?s).*effective_hash +source-address.*"));
    }

    @Test
    void poolIsShownWithItsHandover() {
        node.answers(
                "ListPools",
                ObjectSamples.pools().toBuilder()
                        .clearPools()
                        .addPools(ObjectSamples.pools().getPools(0))
                        .addHandovers(RunningHandover.newBuilder()
                                .setPool("web")
                                .setSinceMillis(1_700_000_000_500L)
                                .setTrackedSlots(256)
                                .setSlots(1024)
                                .addListeners("web-http")
                                .addDeletedMembers("10.20.0.9:8080")
                                .addConnectedPools("green")
                                .setTimeoutMillis(3_600_000))
                        .build());
        CommandResult.at(node, "pool show web").endsWith(ExitCode.SUCCESS).writesGolden("pool-handover.txt");
    }

    @Test
    void anObjectIsShownWithAllItsFields() {
        node.answers(
                "ListLoadBalancers",
                ObjectSamples.loadBalancers().toBuilder().removeLoadBalancers(1).build());
        CommandResult.at(node, "lb show shop").endsWith(ExitCode.SUCCESS).writesGolden("lb.txt");
        node.answers(
                "ListPools",
                ObjectSamples.pools().toBuilder()
                        .clearPools()
                        .addPools(ObjectSamples.pools().getPools(0))
                        .build());
        CommandResult.at(node, "pool show web").endsWith(ExitCode.SUCCESS).writesGolden("pool.txt");
        node.answers(
                "ListMembers",
                ObjectSamples.members().toBuilder().removeMembers(1).build());
        CommandResult.at(node, "member show web/be1").endsWith(ExitCode.SUCCESS).writesGolden("member.txt");
        assertEquals(
                ListMembersRequest.newBuilder().setPool("web").setName("be1").build(),
                node.requests().getLast());
        node.answers("ListSegments", ObjectSamples.segments());
        assertTrue(CommandResult.at(node, "segment show p2").out().contains("gateways[0].node"));
        node.answers("ListListeners", ObjectSamples.listeners());
        assertTrue(CommandResult.at(node, "listener show www").out().contains("fallback_pool"));
    }

    @Test
    void missingObjectIsReported() {
        node.fails(
                "ListPools",
                com.google.rpc.Status.newBuilder()
                        .setCode(Status.Code.NOT_FOUND.value())
                        .setMessage("pool 'wbe' does not exist")
                        .addDetails(Any.pack(ErrorInfo.newBuilder()
                                .putMetadata("kind", "pool")
                                .putMetadata("name", "wbe")
                                .build()))
                        .build());
        CommandResult.at(node, "pool show wbe")
                .endsWith(ExitCode.FAILURE)
                .prints("pool 'wbe' does not exist; list the existing objects and check the name")
                .writes("");
    }

    private static Pool.Builder web() {
        return Pool.newBuilder()
                .setId(3)
                .setName("web")
                .setSlots(1024)
                .putLabels("site", "a")
                .putLabels("old", "")
                .setMonitor(HealthMonitor.newBuilder()
                        .setType(MonitorType.MONITOR_TYPE_HTTP)
                        .setPath("/health")
                        .setIntervalMillis(1000)
                        .setRise(2)
                        .setFall(3))
                .setGuards(PoolGuards.newBuilder().setMassFailurePercent(50).setPanicPercent(0));
    }

    static Stream<Arguments> sets() {
        return Stream.of(
                set(
                        "pool set web --min-eligible 2 --monitor tcp --rise 4 --panic 30%% --label tier=x --unlabel old",
                        "ListPools",
                        ListPoolsResponse.newBuilder()
                                .setRevision(17)
                                .addPools(web())
                                .build(),
                        """
                        site { pools { id: 3 name: "web" slots: 1024 min_eligible: 2
                          monitor { type: MONITOR_TYPE_TCP interval_millis: 1000 rise: 4 fall: 3 }
                          guards { mass_failure_percent: 50 panic_percent: 30 }
                          labels { key: "site" value: "a" } labels { key: "tier" value: "x" } } }"""),
                set(
                        "member set web/be1 --weight 0 --mac none --label rack=7",
                        "ListMembers",
                        ListMembersResponse.newBuilder()
                                .setRevision(17)
                                .addMembers(ObjectSamples.members().getMembers(0).toBuilder())
                                .build(),
                        """
                        site { members { id: 1 pool: "web" name: "be1" address: "10.20.0.2:8080" segment: "p2" weight: 0
                          admin: ADMIN_STATE_ENABLED labels { key: "rack" value: "7" } } }"""),
                set(
                        "listener set www --pool db --hash source-address --when-empty pool=sorry",
                        "ListListeners",
                        ListListenersResponse.newBuilder()
                                .setRevision(17)
                                .addListeners(Listener.newBuilder()
                                        .setName("www")
                                        .setVip("10.99.0.10")
                                        .setPool("web"))
                                .build(),
                        """
                        site { listeners { name: "www" vip: "10.99.0.10" pool: "db" hash: HASH_FIELDS_SOURCE_ADDRESS
                          when_empty: EMPTY_POLICY_FALLBACK_POOL fallback_pool: "sorry" } }"""),
                set(
                        "segment set p2 --prefix6 fd00:20::/64 --gateway n1=fd00:20::251",
                        "ListSegments",
                        ListSegmentsResponse.newBuilder()
                                .setRevision(17)
                                .addSegments(Segment.newBuilder()
                                        .setName("p2")
                                        .setPrefix("10.20.0.0/24")
                                        .addGateways(Gateway.newBuilder()
                                                .setNode("n1")
                                                .setAddress("10.20.0.251")))
                                .build(),
                        """
                        site { segments { name: "p2" prefix: "10.20.0.0/24"
                          gateways { node: "n1" address: "10.20.0.251" }
                          prefix6: "fd00:20::/64" gateways { node: "n1" address: "fd00:20::251" } } }"""),
                set(
                        "segment set p2 --prefix6 none",
                        "ListSegments",
                        ListSegmentsResponse.newBuilder()
                                .setRevision(17)
                                .addSegments(Segment.newBuilder()
                                        .setName("p2")
                                        .setPrefix("10.20.0.0/24")
                                        .addGateways(Gateway.newBuilder()
                                                .setNode("n1")
                                                .setAddress("10.20.0.251"))
                                        .setPrefix6("fd00:20::/64")
                                        .addGateways(Gateway.newBuilder()
                                                .setNode("n1")
                                                .setAddress("fd00:20::251")))
                                .build(),
                        """
                        site { segments { name: "p2" prefix: "10.20.0.0/24"
                          gateways { node: "n1" address: "10.20.0.251" } } }"""),
                set(
                        "segment set p2 --gateway n1=10.20.0.250 --label a=b=c",
                        "ListSegments",
                        ListSegmentsResponse.newBuilder()
                                .setRevision(17)
                                .addSegments(Segment.newBuilder()
                                        .setName("p2")
                                        .setPrefix("10.20.0.0/24")
                                        .addGateways(Gateway.newBuilder()
                                                .setNode("n1")
                                                .setAddress("10.20.0.251"))
                                        .addGateways(Gateway.newBuilder()
                                                .setNode("n2")
                                                .setAddress("10.20.0.252")))
                                .build(),
                        """
                        site { segments { name: "p2" prefix: "10.20.0.0/24" gateways { node: "n1" address: "10.20.0.250" }
                          labels { key: "a" value: "b=c" } } }"""),
                set(
                        "lb set shop --state disabled --unlabel site --unlabel tier",
                        "ListLoadBalancers",
                        ObjectSamples.loadBalancers().toBuilder()
                                .setRevision(17)
                                .removeLoadBalancers(1)
                                .build(),
                        """
                        site { load_balancers { id: 1 name: "shop" vip: "10.99.0.10" vip6: "fd00:99::10" revision: 7
                          state: LOAD_BALANCER_STATE_DISABLED description: "all that sells" } }"""));
    }

    private static Arguments set(String line, String list, Message present, String requested) {
        var request = ApplyRequest.newBuilder();
        try {
            TextFormat.merge(requested + " options { expected_revision: 17 }", request);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(e);
        }
        return Arguments.of(line.replace("%%", "%"), list, present, request.build());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("sets")
    void setSendsTheDesiredObject(String line, String list, Message present, ApplyRequest requested) {
        node.answers(list, present)
                .answers("Apply", DONE)
                .answers(
                        "UpdatePool",
                        UpdatePoolResponse.newBuilder()
                                .setRevision(18)
                                .addAllChanges(DONE.getChangesList())
                                .build())
                .answers(
                        "UpdateMember",
                        UpdateMemberResponse.newBuilder()
                                .setRevision(18)
                                .addAllChanges(DONE.getChangesList())
                                .build());
        CommandResult.at(node, line)
                .endsWith(ExitCode.SUCCESS)
                .writes("set pool web: min_eligible 1 -> 2\n1 change, revision 18\n");
        assertEquals(
                List.of(requested),
                node.requests().stream().flatMap(ObjectCommandsTest::asApply).toList());
    }

    private static Stream<ApplyRequest> asApply(Object request) {
        var apply = ApplyRequest.newBuilder();
        return switch (request) {
            case ApplyRequest sent -> Stream.of(sent);
            case UpdatePoolRequest sent ->
                Stream.of(apply.setSite(Site.newBuilder().addPools(sent.getPool()))
                        .setOptions(sent.getOptions())
                        .build());
            case UpdateMemberRequest sent ->
                Stream.of(apply.setSite(Site.newBuilder().addMembers(sent.getMember()))
                        .setOptions(sent.getOptions())
                        .build());
            default -> Stream.empty();
        };
    }

    @Test
    void poolSetSendsTheChangedFields() {
        Pool overridden = web().setOverride(GuardOverride.newBuilder().setBaseGeneration(4))
                .build();
        node.answers(
                        "ListPools",
                        ListPoolsResponse.newBuilder()
                                .setRevision(17)
                                .addPools(overridden)
                                .build())
                .answers(
                        "UpdatePool",
                        UpdatePoolResponse.newBuilder()
                                .setRevision(18)
                                .addAllChanges(DONE.getChangesList())
                                .build());
        String line = "pool set web --min-eligible 2 --rise 4 --fall 3 --flap-limit 0 --unlabel old -o json";

        CommandResult.at(node, line).endsWith(ExitCode.SUCCESS);

        var request = (UpdatePoolRequest) node.requests().getLast();
        assertEquals(
                List.of("monitor.rise", "guards.flap_limit", "min_eligible", "labels"),
                request.getUpdateMask().getPathsList());
        assertEquals(17, request.getOptions().getExpectedRevision());
    }

    @Test
    void rejectedUpdateIsNotRetriedAsApply() {
        node.answers(
                        "ListMembers",
                        ObjectSamples.members().toBuilder().removeMembers(1).build())
                .fails("UpdateMember", Status.INVALID_ARGUMENT.withDescription("static_mac is a multicast address"));

        CommandResult.at(node, "member set web/be1 --weight 0 --mac 01:00:00:00:00:01")
                .endsWith(ExitCode.FAILURE)
                .prints("multicast");

        var request = (UpdateMemberRequest) node.requests().getLast();
        assertEquals(List.of("weight", "static_mac"), request.getUpdateMask().getPathsList());
    }

    @Test
    void manifestHasLabels() {
        String text = """
                pools:
                - name: web
                  labels: {site: a, "1": '2', empty: }
                """;
        var site = ManifestReader.read("f", text);
        assertEquals(
                Map.of("site", "a", "1", "2", "empty", ""), site.getPools(0).getLabelsMap());
        assertEquals(site, ManifestReader.read("written", ManifestWriter.write(site)));
        for (String bad : List.of("[a]", "a", "{a: {b: c}}", "{a: [b]}", "{a: b, a: c}", "{[a]: b}")) {
            var failure = assertThrows(
                    ManifestException.class, () -> ManifestReader.read("f", "pools: [{labels: %s}]".formatted(bad)));
            assertTrue(
                    String.valueOf(failure.getMessage()).startsWith("f:1: pools[0].labels"),
                    String.valueOf(failure.getMessage()));
        }
    }
}
