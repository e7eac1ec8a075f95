package io.quorumlb.node.api;

import static io.quorumlb.node.api.CallAssertions.refused;
import static io.quorumlb.node.api.StandaloneCluster.describe;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.grpc.Status.Code;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.Forwarding;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.CreateListenerRequest;
import io.quorumlb.proto.v1.CreateMemberRequest;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.UndoRequest;
import io.quorumlb.proto.v1.WriteOptions;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The segments and forwarding modes that a node infers. */
@Tag("slow")
class InferenceApiTest {
    private static final String WEB = """
            pools {name: 'web'}
            members {name: 'a' pool: 'web' address: '10.20.0.2:80'}
            """;
    private static final String OWNED_VIP = "listeners {name: 'web' pool: 'web' vip: '10.20.0.50' port: 80}";
    private static final String ROUTED_VIP = "listeners {name: 'web' pool: 'web' vip: '10.99.0.50' port: 80}";

    private final StandaloneCluster cluster = new StandaloneCluster();

    InferenceApiTest() throws IOException {
        // Only the field initializer throws.
    }

    @BeforeEach
    void createSegment() throws IOException {
        var _ = apply(
                "segments {name: 'p2' prefix: '10.20.0.0/24' router: '10.20.0.1' gateways {node: 'n1' address: '10.20.0.241'}}");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private ApplyResponse apply(String site) throws IOException {
        return cluster.apply(TextFormat.parse(site, Site.class));
    }

    private ApplyResponse prune(String site) throws IOException {
        return cluster.api()
                .apply(ApplyRequest.newBuilder()
                        .setSite(TextFormat.parse(site, Site.class))
                        .setPrune(true)
                        .build());
    }

    private Model model() {
        var _ = cluster.revision();
        return cluster.node.watch.current().cluster().model();
    }

    private Forwarding mode(String pool) {
        return model().pool(pool).orElseThrow().forwarding();
    }

    private void assertSwitches(String site, String reason) throws IOException {
        List<String> warnings = apply(site).getWarningsList();
        assertTrue(
                warnings.toString().contains("pool web gets forwarding source_nat instead of nat, because " + reason),
                warnings::toString);
        assertEquals(Forwarding.SOURCE_NAT, mode("web"));
        for (ApplyResponse again : List.of(apply(site), prune(site))) {
            assertEquals(List.of(), describe(again));
            assertEquals(List.of(), again.getWarningsList());
        }
    }

    @Test
    void manifestGetsSourceNatWhereNatCannotWork() throws IOException, InterruptedException {
        assertSwitches(WEB + OWNED_VIP, "VIP 10.20.0.50 is in the members' segment p2");
        assertEquals("p2", cluster.exported().getMembers(0).getSegment());

        var _ = cluster.api()
                .undo(UndoRequest.newBuilder().setRevision(cluster.revision()).build());
        assertSwitches(WEB.replace("10.20.0.2", "10.77.0.2") + ROUTED_VIP, "member 10.77.0.2 is behind a router");
    }

    @Test
    void sharedLinkSwitchesLinkedDiscoveredAndFallbackPools() throws IOException, InterruptedException {
        cluster.node.shareSegment();
        assertSwitches(WEB + """
                pools {name: 'linked' follow: 'web' port: 81}
                pools {name: 'sorry'}
                listeners {name: 'web' pool: 'web' vip: '10.99.0.50' port: 80
                    when_empty: EMPTY_POLICY_FALLBACK_POOL fallback_pool: 'sorry'}
                """, "segment p2 is a shared link");
        assertEquals(Forwarding.SOURCE_NAT, mode("linked"));
        assertEquals(Forwarding.SOURCE_NAT, mode("sorry"));

        var planned = cluster.api()
                .apply(ApplyRequest.newBuilder()
                        .setDryRun(true)
                        .setSite(TextFormat.parse("pools {name: 'dns' dns {name: 'a.test' port: 80}}", Site.class))
                        .build());
        assertTrue(planned.getWarnings(0).startsWith("pool dns gets forwarding source_nat"), planned::toString);

        var created = cluster.api()
                .createPool(CreatePoolRequest.newBuilder()
                        .setPool(Pool.newBuilder()
                                .setName("other")
                                .setFollow("web")
                                .setPort(82))
                        .build());
        assertEquals(1, created.getWarningsCount());
        assertEquals(Forwarding.SOURCE_NAT, mode("other"));
    }

    @Test
    void natStaysWhereItWorksOrCanHaveConnections() throws IOException, InterruptedException {
        assertEquals(List.of(), apply(WEB + ROUTED_VIP).getWarningsList());
        assertEquals(Forwarding.NAT, mode("web"));
        Site moved = TextFormat.parse(WEB + OWNED_VIP, Site.class);
        refused(Code.INVALID_ARGUMENT, "replies would bypass the nodes", () -> cluster.apply(moved));

        var _ = prune(WEB);
        cluster.node.shareSegment();
        assertEquals(List.of(), describe(cluster.apply(cluster.exported())));
    }

    @Test
    void omittedModeKeepsDirectReturnOnAFlatNetwork() throws IOException {
        var _ = apply(WEB.replace("{name: 'web'}", "{name: 'web' forwarding: FORWARDING_DIRECT}") + OWNED_VIP);
        assertEquals(List.of(), describe(apply(WEB + OWNED_VIP)));
    }

    @Test
    void firstMemberSwitchesItsPoolInTheSameRevision() throws IOException, InterruptedException {
        cluster.node.shareSegment();
        long before = apply("pools {name: 'web'}").getRevision();
        var request = CreateMemberRequest.newBuilder()
                .setMember(Member.newBuilder().setName("a").setPool("web").setAddress("10.20.0.2:80"))
                .setOptions(WriteOptions.newBuilder().setRequestId("once"))
                .build();

        var created = cluster.api().createMember(request);

        assertEquals(before + 1, created.getRevision());
        assertEquals(model().members().firstKey(), created.getId());
        assertTrue(created.getWarnings(0).contains("shared link"), created::toString);
        assertEquals(Forwarding.SOURCE_NAT, mode("web"));
        assertEquals(created, cluster.api().createMember(request));
    }

    @Test
    void firstListenerSwitchesItsPool() throws IOException {
        var _ = apply(WEB);
        var created = cluster.api()
                .createListener(CreateListenerRequest.newBuilder()
                        .setListener(Listener.newBuilder()
                                .setName("web")
                                .setPool("web")
                                .setVip("10.20.0.50")
                                .setPort(80))
                        .build());
        assertEquals(model().listener("web").orElseThrow().id(), created.getId());
        assertEquals(Forwarding.SOURCE_NAT, mode("web"));
    }

    @Test
    void routedMemberKeepsItsSegmentWhenAnotherRouterAppears() throws IOException {
        String routed = WEB.replace("10.20.0.2", "10.77.0.2");
        var _ = apply(routed);
        var _ = apply(
                "segments {name: 'p3' prefix: '10.30.0.0/24' router: '10.30.0.1' gateways {node: 'n1' address: '10.30.0.241'}}");
        assertEquals(List.of(), describe(prune(routed)));

        var second = CreateMemberRequest.newBuilder()
                .setMember(Member.newBuilder().setName("b").setPool("web").setAddress("10.77.0.3:80"))
                .build();
        refused(
                Code.INVALID_ARGUMENT,
                "select one of p2 (10.20.0.0/24), p3 (10.30.0.0/24) with the field segment",
                () -> cluster.api().createMember(second));
        var _ = apply(OWNED_VIP);
        var _ = cluster.api().createMember(second);
        assertEquals("p2", cluster.exported().getMembers(1).getSegment());
    }
}
