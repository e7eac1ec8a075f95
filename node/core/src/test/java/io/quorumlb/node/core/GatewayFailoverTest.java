package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.packet.ArpFrame;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gateway failover and failback, in a cluster led by n1. */
@Tag("slow")
class GatewayFailoverTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final List<String> OF_N3 = List.of("10.20.0.253", "10.30.0.253");

    private final SimCluster cluster = SimCluster.converged();

    @BeforeEach
    void settle() {
        cluster.run(Duration.ofSeconds(28));
        cluster.forget();
    }

    /** The node's machine stands still: nothing of it answers. */
    private void freeze(NodeId node) {
        cluster.node(node).frozen = true;
        cluster.nodes().forEach(other -> other.pathAnswers = requested -> !requested.equals(node));
    }

    private void thaw(NodeId node) {
        cluster.node(node).frozen = false;
        cluster.nodes().forEach(other -> other.pathAnswers = _ -> true);
    }

    /** The node installs nothing while its fingerprint is muted. */
    private void startWithEmptySwitch(NodeId node) {
        cluster.node(node).ovs.flows.clear();
        cluster.node(node).ovs.groups.clear();
        cluster.restartControllers(node);
        cluster.node(node).muted.add(NodeEffect.TakeFingerprint.class);
        thaw(node);
    }

    private boolean away() {
        return !cluster.log.state().movedGateways().isEmpty();
    }

    private SortedSet<String> answersFor(NodeId... nodes) {
        SortedSet<String> addresses = new TreeSet<>();
        for (NodeId node : nodes) {
            cluster.node(node).report().gateways().servedGateways().stream()
                    .map(IpAddress::toString)
                    .forEach(addresses::add);
        }
        return addresses;
    }

    /** Returns the addresses that the nodes have told everybody about. */
    private SortedSet<String> reported(NodeId... nodes) {
        SortedSet<String> reported = new TreeSet<>();
        for (NodeId node : nodes) {
            cluster.node(node)
                    .wanted(NodeEffect.SendFrames.class)
                    .forEach(send -> send.frames().stream()
                            .filter(ArpFrame.class::isInstance)
                            .forEach(frame ->
                                    reported.add(((ArpFrame) frame).sender().toString())));
        }
        return reported;
    }

    @Test
    void aFrozenNodesGatewaysGoToTheOthersWithinASecondAndAHalf() {
        freeze(N3);
        Duration took = cluster.until(() -> answersFor(N1, N2).containsAll(OF_N3), Duration.ofSeconds(3));
        assertTrue(took.compareTo(Duration.ofMillis(1500)) < 0, took.toString());
        cluster.run(Duration.ofMillis(500));
        SortedSet<String> reported = reported(N1);
        reported.addAll(reported(N2));
        assertTrue(reported.containsAll(OF_N3), reported::toString);
        assertEquals(
                1,
                cluster.node(N1)
                        .logged("addresses=[10.20.0.253] home=n3 from=n3 to=n1")
                        .size());
        assertEquals(
                1,
                cluster.node(N2)
                        .logged("addresses=[10.30.0.253] home=n3 from=n3 to=n2")
                        .size());
    }

    @Test
    void gatewaysOfAFrozenLeaderFailOverToo() {
        freeze(N1);
        cluster.run(SECOND);
        cluster.log.elect(N2);
        cluster.until(
                () -> answersFor(N2, N3).containsAll(List.of("10.20.0.251", "10.30.0.251")), Duration.ofSeconds(2));
    }

    @Test
    void aSuccessorThatHasNotReadItsSwitchYetKeepsItsGateways() {
        cluster.restartControllers(N3);
        NodeDriver successor = cluster.node(N3);
        successor.muted.add(NodeEffect.ReadSwitch.class);
        cluster.run(Duration.ofSeconds(4));
        assertTrue(successor.state().datapath().snapshot().isEmpty());
        assertEquals(List.of(), cluster.node(N1).logged("gateway assignment proposed"));
        assertEquals(List.of(), cluster.node(N1).logged("gateway owner changed"));
    }

    @Test
    void aDeadControllerKeepsItsGateways() {
        cluster.node(N3).frozen = true;
        cluster.run(Duration.ofSeconds(7));
        assertFalse(away());
        cluster.restartControllers(N3);
        cluster.run(Duration.ofSeconds(3));
        assertFalse(away());
        assertEquals(List.of(), cluster.node(N3).wanted(NodeEffect.ChangeSwitch.class));
    }

    /** A kernel that sends the looks to an old MAC address makes a dead node of a dead controller. */
    @Test
    void macAddressOfASilentNodeIsResolvedAgain() {
        cluster.node(N3).frozen = true;
        cluster.run(Duration.ofSeconds(3));
        assertEquals(
                1,
                cluster.node(N1).wanted(NodeEffect.ResolveNeighbours.class).stream()
                        .map(ask -> ask.requests().stream()
                                .map(question -> question.target().toString())
                                .toList())
                        .filter(List.of("10.20.0.13", "10.30.0.13")::equals)
                        .count());
    }

    @Test
    void responseToAnyNodeOverridesTheLeadersFailedProbe() {
        cluster.node(N3).frozen = true;
        cluster.node(N1).pathAnswers = _ -> false;
        cluster.run(Duration.ofSeconds(5));
        assertFalse(away());
    }

    @Test
    void nodeThatCannotProbeReportsNoPathState() {
        cluster.node(N3).frozen = true;
        cluster.nodes().forEach(node -> node.error = Optional.of("too many open files"));
        cluster.run(Duration.ofSeconds(5));
        assertFalse(away());
    }

    /** A firewall's refusals are rationed: one a second for each who asks. */
    @Test
    void oneResponsePerSecondKeepsTheGateways() {
        cluster.node(N3).frozen = true;
        cluster.run(SECOND);
        for (int i = 0; i < 3; i++) {
            cluster.nodes().forEach(node -> node.pathAnswers = _ -> true);
            cluster.run(Duration.ofMillis(120));
            cluster.nodes().forEach(node -> node.pathAnswers = _ -> false);
            cluster.run(Duration.ofMillis(980));
        }
        assertFalse(away());
        cluster.until(this::away, Duration.ofSeconds(3));
    }

    @Test
    void absentControllerEventuallyLosesItsGateways() {
        cluster.node(N3).frozen = true;
        cluster.until(this::away, Duration.ofSeconds(9));
    }

    @Test
    void resumedNodeStopsRespondingAndRegainsItsGatewaysLater() {
        freeze(N3);
        cluster.until(this::away, Duration.ofSeconds(3));
        cluster.run(Duration.ofSeconds(4));
        cluster.forget();
        thaw(N3);
        cluster.run(Duration.ofMillis(100));
        cluster.until(() -> cluster.node(N3).report().pools().getFirst().state() == InstallState.CONVERGED, SECOND);
        assertEquals(new TreeSet<>(), answersFor(N3));
        cluster.run(Duration.ofSeconds(8));
        assertTrue(away());
        assertEquals(new TreeSet<>(), reported(N3));
        cluster.until(() -> answersFor(N3).containsAll(OF_N3), Duration.ofSeconds(4));
        cluster.run(SECOND);
        assertEquals(new TreeSet<>(OF_N3), reported(N3));
        assertFalse(away());
        assertEquals(2, answersFor(N1).size());
    }

    @Test
    void failoverOwnerAnnouncesAgainWhenThePreferredOwnerReturns() {
        freeze(N3);
        cluster.until(this::away, Duration.ofSeconds(3));
        cluster.run(Duration.ofSeconds(28));
        cluster.forget();
        cluster.run(SECOND);
        assertFalse(reported(N1, N2).containsAll(OF_N3), "told enough for now");
        thaw(N3);
        cluster.run(Duration.ofSeconds(2));
        assertTrue(reported(N1, N2).containsAll(OF_N3), () -> reported(N1, N2).toString());
    }

    @Test
    void resumedNodeAnnouncesNothingBeforeItsReadBarrier() {
        freeze(N3);
        cluster.until(this::away, Duration.ofSeconds(3));
        cluster.run(SECOND);
        cluster.forget();
        cluster.node(N3).muted.add(NodeEffect.ReadBarrier.class);
        thaw(N3);
        cluster.run(Duration.ofSeconds(3));
        assertEquals(List.of(), cluster.node(N3).wanted(NodeEffect.SendFrames.class));
        assertEquals(List.of(), cluster.node(N3).wanted(NodeEffect.ChangeSwitch.class));
    }

    @Test
    void nodeLosesItsGatewaysIfItsSwitchIsDownLongerThanARestart() {
        cluster.node(N3).ovs.reachable = false;
        cluster.run(Duration.ofMillis(900));
        assertFalse(away());
        cluster.until(this::away, Duration.ofSeconds(4));
        cluster.node(N3).ovs.reachable = true;
        cluster.until(() -> !away(), Duration.ofSeconds(13));
    }

    /** Members would reply by a switch that has no rows for their replies. */
    @ParameterizedTest(name = "it leads: {0}")
    @ValueSource(booleans = {false, true})
    void rebootedHostRegainsItsGatewaysOnlyAfterItsFlowsAreInstalled(boolean leads) {
        freeze(N3);
        cluster.until(this::away, Duration.ofSeconds(3));
        startWithEmptySwitch(N3);
        if (leads) {
            cluster.log.elect(N3);
        }
        cluster.run(Duration.ofSeconds(15));
        assertEquals(InstallState.INSTALLING, cluster.node(N3).web().state());
        assertTrue(away());
        cluster.node(N3).muted.clear();
        cluster.until(() -> cluster.verified(ClusterFixture.FOUR_UP, N3), Duration.ofSeconds(30));
        cluster.run(Duration.ofSeconds(9));
        assertTrue(away());
        cluster.until(() -> !away(), Duration.ofSeconds(2));
    }

    @Test
    void anEmptySwitchTakesNothingOver() {
        freeze(N3);
        cluster.until(this::away, Duration.ofSeconds(3));
        startWithEmptySwitch(N3);
        cluster.run(Duration.ofSeconds(2));
        freeze(N2);
        cluster.until(() -> answersFor(N1).size() == 6, Duration.ofSeconds(3));
    }

    @Test
    void pendingFlowChangeDoesNotDelayTheFailback() {
        freeze(N3);
        cluster.until(this::away, Duration.ofSeconds(3));
        thaw(N3);
        cluster.run(Duration.ofSeconds(5));
        cluster.node(N3).ovs.refuses = true;
        cluster.holdDown("be1");
        cluster.run(SECOND);
        assertEquals(InstallState.INSTALLING, cluster.node(N3).web().state());
        cluster.node(N3).ovs.refuses = false;
        cluster.until(() -> !away(), Duration.ofSeconds(6));
    }

    @Test
    void startingNodesAreNotTreatedAsFailed() {
        cluster.restartControllers(N1, N2, N3);
        cluster.log.elect(N2);
        cluster.run(Duration.ofSeconds(5));
        assertFalse(away());
    }
}
