package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.state.NodeEffect;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The kernel joins the multicast group of exactly those IPv6 addresses for which the switch responds. */
class MulticastGroupsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final SimCluster cluster = SimCluster.started();

    @BeforeEach
    void configure() {
        cluster.log.operator(new Command.CreateSegment(new Segment(
                0,
                "p2",
                List.of(
                        new Segment.Network(IpPrefix.parse("10.20.0.0/24"), gateways("10.20.0.25")),
                        new Segment.Network(IpPrefix.parse("fd00:20::/64"), gateways("fd00:20::25"))))));
        cluster.log.elect(N1);
        cluster.until(() -> groups(N3).equals("[ff02::1:ff00:253]"), Duration.ofSeconds(5));
    }

    private static SortedMap<NodeId, IpAddress> gateways(String prefix) {
        SortedMap<NodeId, IpAddress> gateways = new TreeMap<>();
        List.of(N1, N2, N3)
                .forEach(node ->
                        gateways.put(node, IpAddress.parse(prefix + node.value().substring(1))));
        return gateways;
    }

    private String groups(NodeId node) {
        return groups(node, "p2");
    }

    private String groups(NodeId node, String interfaceName) {
        return cluster.node(node)
                .state()
                .network()
                .view()
                .flatMap(view -> Optional.ofNullable(view.interfaces().get(interfaceName)))
                .map(own -> own.groups().toString())
                .orElse("");
    }

    @Test
    void failoverOwnerJoinsTheGatewaysGroupAndLeavesItOnFailback() {
        cluster.run(Duration.ofSeconds(15));
        cluster.forget();
        assertEquals("[ff02::1:ff00:251]", groups(N1));
        cluster.node(N3).frozen = true;
        cluster.nodes().forEach(other -> other.pathAnswers = requested -> !requested.equals(N3));
        cluster.until(() -> groups(N1).equals("[ff02::1:ff00:251, ff02::1:ff00:253]"), Duration.ofSeconds(4));
        assertEquals(4, cluster.node(N1).report().gateways().servedGateways().size(), "two of each version of IP");
        cluster.node(N3).frozen = false;
        cluster.nodes().forEach(other -> other.pathAnswers = _ -> true);
        cluster.until(() -> groups(N1).equals("[ff02::1:ff00:251]"), Duration.ofSeconds(20));
    }

    @Test
    void everyNodeIsInTheGroupsOfTheVipsOnItsUplink() {
        cluster.log.operator(
                new Command.CreatePool(TestObjects.pool(0, "six", HashAlgoVersion.V2, 1024, ClusterFixture.MONITOR)));
        for (String vip : List.of("fd00:99::1:10", "fd00:99::2:10", "fd00:99::20")) {
            IpAddress address = IpAddress.parse(vip);
            cluster.log.operator(new Command.CreateListener(
                    "six", TestObjects.listener(0, "web-" + vip.replace(':', '-'), address, Protocol.TCP, 80, 0)));
        }
        for (NodeId node : List.of(N1, N2, N3)) {
            cluster.until(
                    () -> groups(node, "uplink").equals("[ff02::1:ff00:20, ff02::1:ff01:10, ff02::1:ff02:10]"),
                    SECOND.multipliedBy(5));
        }
        cluster.log.operator(new Command.DeleteListener("web-fd00-99--20"));
        cluster.until(() -> groups(N1, "uplink").equals("[ff02::1:ff01:10, ff02::1:ff02:10]"), SECOND.multipliedBy(5));
    }

    @Test
    void recreatedInterfaceRejoinsAndSteadyStateSendsNoRequest() {
        cluster.run(SECOND.multipliedBy(2));
        cluster.forget();
        cluster.run(SECOND.multipliedBy(5));
        assertEquals(List.of(), cluster.node(N2).wanted(NodeEffect.JoinGroups.class));
        cluster.node(N2).leaveGroups("p2");
        cluster.until(
                () -> !cluster.node(N2).wanted(NodeEffect.JoinGroups.class).isEmpty(), SECOND.multipliedBy(2));
        cluster.until(() -> groups(N2).equals("[ff02::1:ff00:252]"), SECOND.multipliedBy(2));
    }
}
