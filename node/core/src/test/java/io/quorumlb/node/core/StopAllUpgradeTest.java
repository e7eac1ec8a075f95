package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.ClusterFixture.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.Service;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.pool.Handovers;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All controllers of an older release are stopped, and this version starts on their data. An exception in a node's core
 * fails these tests, also if the node contains it.
 */
@Tag("slow")
class StopAllUpgradeTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static final IpAddress ROUTER6 = IpAddress.parse("fd00:10::1");

    private final SimCluster cluster = SimCluster.started(TestStates.atLevel(0));

    private ClusterState state() {
        return cluster.log.state();
    }

    private void startWithoutN3() {
        state().nodes().members().forEach((id, node) -> cluster.disks.put(id, node.disk()));
        cluster.customize = settings -> settings.withNextHops(
                new TreeMap<>(Map.of(IpFamily.IPV4, ClusterFixture.ROUTER, IpFamily.IPV6, ROUTER6)));
        cluster.restartControllers(N1, N2, N3);
        cluster.nodes().forEach(this::attachToTheLab);
        cluster.node(N3).frozen = true;
        cluster.log.elect(N1);
    }

    /** Gives a node the IPv6 addresses of the recorded lab, and lets the router and all members answer. */
    private void attachToTheLab(NodeDriver node) {
        var interfaces = new TreeMap<>(node.network.interfaces());
        interfaces.replaceAll((_, link) -> {
            String[] octets = link.primary().toString().split("\\.", -1);
            IpAddress ipv6 = IpAddress.parse("fd00:%s::%s".formatted(octets[1], octets[3]));
            return new InterfaceAddress(new TreeSet<>(List.of(link.primary(), ipv6)), link.mac());
        });
        node.network = new NetworkView(interfaces, node.network.neighbours());
        node.hosts.put(ROUTER6, List.of(ClusterFixture.ROUTER_MAC));
        state().model().members().forEach((id, member) -> {
            node.answering.add(id);
            node.hosts.putIfAbsent(member.key().address(), List.of(ClusterFixture.mac(id)));
        });
    }

    private void startN3() {
        cluster.node(N3).frozen = false;
        cluster.until(() -> state().featureLevel() == FeatureLevel.known(), LIMIT);
    }

    private String digest() {
        return state().generation(WEB).orElseThrow().expected().toString();
    }

    private List<Integer> storedHandovers() {
        return state().history().keySet().stream()
                .filter(pool -> state().generation(pool).orElseThrow().handoverFrom() > 0)
                .toList();
    }

    @ParameterizedTest(name = "format {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void releasedDataForwardsBeforeAndAfterTheLevelRises(int format) throws IOException {
        String text = Repository.readText(
                Repository.path("consensus/src/test/resources/released/format-" + format, "state.txt"));
        ClusterState stored = SnapshotCodec.fromWire(TextFormat.parse(text, ClusterSnapshot.class));
        cluster.log.load(stored);
        assertEquals(format == 2, !storedHandovers().isEmpty());

        startWithoutN3();
        cluster.until(() -> storedHandovers().isEmpty() && cluster.verified(digest(), N1, N2), LIMIT);
        assertEquals(FeatureLevel.PREVIOUS_RELEASE, state().featureLevel());

        startN3();
        state().nodes()
                .maintenance()
                .keySet()
                .forEach(node ->
                        cluster.log.operator(new Command.SetMaintenance(node, Service.IN, "", "", new TreeSet<>(), 0)));
        cluster.until(() -> cluster.verified(digest(), N1, N2, N3), LIMIT);
        assertEquals(stored.model().listeners(), state().model().listeners());
        assertTrue(state().model().pools().keySet().stream().allMatch(state()::usesConnectionTable));
    }

    @Test
    void loneNodeLeavesItsSwitchAloneBelowTheFloor() {
        ClusterFixture.configure(cluster.log);
        cluster.log.elect(N1);
        cluster.until(() -> cluster.verified(ClusterFixture.FOUR_UP, N1, N2, N3), LIMIT);
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        cluster.run(Duration.ofSeconds(5));
        cluster.log.loseLeader();
        cluster.log.load(state().withFeatureLevel(1).withHandovers(Handovers.NONE));
        cluster.node(N2).frozen = true;
        cluster.node(N3).frozen = true;
        cluster.restartControllers(N1);

        cluster.run(Duration.ofMinutes(1));

        assertEquals(List.of(), cluster.node(N1).wanted(NodeEffect.ChangeSwitch.class));
    }
}
