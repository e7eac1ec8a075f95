package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.LoadBalancerState;
import io.quorumlb.proto.v1.Site;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Apply warns when it ends a setting that an operator has made for a while. */
@Tag("slow")
class ApplyWarningsTest {
    private final StandaloneCluster cluster = StandaloneCluster.serving();

    ApplyWarningsTest() throws IOException, InterruptedException {
        // Only the field initializer throws.
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void assertWarns(Site.Builder site, String... expected) {
        var request = ApplyRequest.newBuilder().setSite(site).setPrune(true);
        for (boolean dryRun : List.of(true, false)) {
            assertEquals(
                    List.of(expected),
                    cluster.api().apply(request.setDryRun(dryRun).build()).getWarningsList().stream()
                            .map(warning -> warning.substring(0, warning.indexOf(';')))
                            .toList());
        }
    }

    @Test
    void endedDrainRampHoldAndDisabledStateAreReported() {
        Site.Builder site = cluster.exported().toBuilder();
        var drain = DrainMemberRequest.newBuilder().setPool("web").setMember("be1");
        var _ = cluster.api().drainMember(drain.build());
        assertWarns(site, "this manifest ends the drain of web/be1");

        var _ = cluster.api().drainMember(drain.build());
        var _ = cluster.api().holdMember(StandaloneCluster.hold(HeldAs.HELD_AS_DOWN, 600_000));
        site.getMembersBuilder(0).clearAdmin().setWeight(90);
        assertWarns(site);

        var _ = cluster.api()
                .enableMember(EnableMemberRequest.newBuilder()
                        .setPool("web")
                        .setMember("be1")
                        .setRampMillis(600_000)
                        .build());
        assertWarns(site);
        site.getMembersBuilder(0).setWeight(80);
        assertWarns(site, "this manifest ends the ramp of web/be1");

        assertWarns(site.removeMembers(0), "this manifest ends the hold on web/be1 by deleting the member");

        assertWarns(site.addLoadBalancers(LoadBalancer.newBuilder()
                .setName("edge")
                .setVip("10.99.0.77")
                .setState(LoadBalancerState.LOAD_BALANCER_STATE_DISABLED)));
        site.getLoadBalancersBuilder(0).setState(LoadBalancerState.LOAD_BALANCER_STATE_ENABLED);
        assertWarns(site, "this manifest enables the disabled load balancer edge");
    }
}
