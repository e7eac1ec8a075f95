package io.quorumlb.kube.reconcile;

import static io.quorumlb.kube.reconcile.Specs.spec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.client.TestCluster;
import io.quorumlb.kube.balancer.BalancerApi;
import io.quorumlb.kube.balancer.BalancerFeed;
import io.quorumlb.kube.model.Settings;
import io.quorumlb.proto.v1.FaultKind;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The controller while no Node passes its health check, or while its quorumlb node is cut off. */
@Tag("slow")
@ResourceLock(DevCluster.LOCK)
class OutagesTest {
    @RegisterExtension
    static final DevCluster CLUSTER = new DevCluster();

    private static final Settings ANY_CHECK =
            Scenario.settings("lan=10.60.0.100-10.60.0.103", "public=10.99.0.8/31", Optional.empty());
    private static final Duration TRIAL = Duration.ofSeconds(15);
    private static final Duration WAIT_LIMIT = Duration.ofMinutes(5);
    private static final String KUBE_PROXY = "MONITOR_TYPE_HTTP 10256";
    private static final String KUBELET_TLS = "MONITOR_TYPE_TLS 10250";
    private static final String KUBELET_TCP = "MONITOR_TYPE_TCP 10250";

    private final Scenario scenario = CLUSTER.scenario();

    @AfterEach
    void heal() {
        CLUSTER.heal();
    }

    private Pool pool() {
        return scenario.objects().getPools(0);
    }

    private String checkAfter(Duration time) {
        scenario.advance(time);
        HealthMonitor monitor = pool().getMonitor();
        return monitor.getType() + " " + monitor.getPort();
    }

    private void serveAndFailAllNodes(Specs spec) {
        scenario.put("web", spec);
        scenario.await(() -> scenario.serving("web"));
        CLUSTER.fail(FaultKind.FAULT_KIND_POOL, pool().getName());
        scenario.await(() -> !scenario.serving("web"));
    }

    @Test
    void newPoolTriesTheChecksInTurnAndKeepsTheOneThatPasses() {
        // The fault outlives the pool, so that no Node of its successor ever passes.
        serveAndFailAllNodes(spec());
        scenario.wipe();
        scenario.restart(ANY_CHECK);

        assertEquals(KUBE_PROXY, checkAfter(Duration.ZERO));
        assertEquals(KUBE_PROXY, checkAfter(TRIAL.minusSeconds(1)));
        assertEquals(KUBELET_TLS, checkAfter(Duration.ofSeconds(1)));
        assertEquals(KUBELET_TCP, checkAfter(TRIAL));
        assertEquals(KUBE_PROXY, checkAfter(TRIAL));
        assertEquals(KUBE_PROXY, checkAfter(WAIT_LIMIT));
        assertEquals(KUBELET_TLS, checkAfter(TRIAL));

        CLUSTER.heal();
        scenario.await(() -> scenario.serving("web"));
        scenario.restart(ANY_CHECK);
        scenario.apply("second", spec());
        assertEquals(KUBELET_TLS, checkAfter(Duration.ofDays(1)));
        assertEquals(List.of(), scenario.rejections);

        scenario.restart(Scenario.SETTINGS);
        assertEquals(KUBE_PROXY, checkAfter(Duration.ZERO));
    }

    @Test
    void checkThatHasPassedOutlastsAShortOutageOnly() {
        scenario.restart(ANY_CHECK);
        serveAndFailAllNodes(spec());

        assertEquals(KUBE_PROXY, checkAfter(WAIT_LIMIT));
        assertEquals(KUBELET_TLS, checkAfter(TRIAL));
    }

    @Test
    void localServiceWithoutPodsKeepsItsCheck() {
        scenario.restart(ANY_CHECK);
        serveAndFailAllNodes(spec().local(31_000));

        assertEquals("MONITOR_TYPE_HTTP 31000", checkAfter(Duration.ofDays(1)));
    }

    @Test
    void quietWatchOfAPartitionedNodeIsAProblem() throws InterruptedException {
        try (QuorumlbClient client =
                CLUSTER.firstNode().timeout(Duration.ofSeconds(2)).build()) {
            var feed = new BalancerFeed(new BalancerApi(client, new Ownership("k")), _ -> {}, Duration.ofMillis(600));
            Thread thread = Thread.startVirtualThread(feed);
            try {
                Await.until("a snapshot", () -> feed.problem().isEmpty());
                CLUSTER.fail(FaultKind.FAULT_KIND_LINK, "n1");
                Await.until("the problem", () -> feed.problem().isPresent());
                CLUSTER.heal();
                Await.until("the recovery", () -> feed.problem().isEmpty());
            } finally {
                thread.interrupt();
                assertTrue(thread.join(TestCluster.TIMEOUT));
            }
        }
    }
}
