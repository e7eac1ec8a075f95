package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.query.VipCheck;
import io.quorumlb.node.core.state.ClusterMembership;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.VipRules;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The addresses that a node rejects as a new VIP, and the error messages. */
@Tag("slow")
class VipCheckTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private static Optional<String> objection(NodeState state, String vip) {
        return VipCheck.conflict(state, IpAddress.parse(vip));
    }

    @ParameterizedTest
    @CsvSource({
        "10.10.0.11, node 'n1'",
        "10.10.0.12, node 'n2'",
        "10.10.0.13, node 'n3'",
        "10.10.0.1, the next hop of node 'n1'",
    })
    void addressInUseIsRejectedAsAVip(String address, String holder) {
        var cluster = SimCluster.converged();
        cluster.run(SECOND.multipliedBy(3));
        assertEquals(
                Optional.of("VIP %s is in use by %s, which would become unreachable; choose an unused address"
                        .formatted(address, holder)),
                objection(cluster.node(ClusterFixture.N1).state(), address));
    }

    @Test
    void unusedAddressIsAcceptedAsAVip() {
        var cluster = SimCluster.converged();
        cluster.run(SECOND);
        assertEquals(Optional.empty(), objection(cluster.node(ClusterFixture.N1).state(), "10.10.0.99"));
    }

    @Test
    void tenantMayUseTheConfiguredNetworksOutsideTheSegments() {
        var settings = ClusterFixture.settings(ClusterFixture.N1, 1);
        var create = new Command.CreateListener(
                "web", TestObjects.listener(0, "l", IpAddress.parse("fd00:99::10"), Protocol.TCP, 80, 0));
        assertTrue(VipCheck.forbiddenForTenant(NodeState.initial(settings, new MonotonicTime(0)), create)
                .isPresent());
        var allowed = settings.withVipRules(new VipRules(List.of(IpPrefix.parse("fd00:99::/64"))));
        assertEquals(
                Optional.empty(),
                VipCheck.forbiddenForTenant(NodeState.initial(allowed, new MonotonicTime(0)), create));
    }

    @Test
    void vipsComeFromTheConfiguredNetworks() {
        SortedMap<NodeId, IpAddress> nodes = new TreeMap<>();
        nodes.put(ClusterFixture.N2, IpAddress.parse("172.30.0.12"));
        var prefixes = List.of(IpPrefix.parse("172.30.0.0/24"), IpPrefix.parse("fd00:99::/64"));
        NodeState state = NodeState.initial(
                ClusterFixture.settings(ClusterFixture.N1, 1)
                        .withVipRules(new VipRules(prefixes))
                        .withMembership(ClusterMembership.configured(nodes)),
                new MonotonicTime(0));
        assertEquals(Optional.empty(), objection(state, "172.30.0.99"));
        assertEquals(Optional.empty(), objection(state, "fd00:99::10"));
        assertEquals(
                Optional.of(
                        "VIP 10.40.0.10 is outside the allowed VIP prefixes [172.30.0.0/24, fd00:99::/64]; choose an address inside them, or add its prefix to vipPrefixes on every node"),
                objection(state, "10.40.0.10"));
        assertEquals(
                Optional.of(
                        "VIP 172.30.0.12 is in use by node 'n2', which would become unreachable; choose an unused address"),
                objection(state, "172.30.0.12"));
    }

    /** A site file that was applied once can be applied again, at any node. */
    @Test
    void existingVipStaysValid() {
        var cluster = SimCluster.converged();
        cluster.node(ClusterFixture.N1)
                .neighbours("uplink", known -> known.put(ClusterFixture.VIP, MacAddress.parse("02:00:00:00:00:77")));
        cluster.run(SECOND);
        assertEquals(
                Optional.empty(), objection(cluster.node(ClusterFixture.N1).state(), ClusterFixture.VIP.toString()));
    }
}
