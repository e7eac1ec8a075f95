package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.core.departure.Departure;
import io.quorumlb.node.core.departure.DepartureGuards;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Neither a node's own fault nor one that all nodes share keeps it from leaving. */
@Tag("long")
@Tag("simulation")
class BrokenNodeRemovalTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "flat/port-without-mac",
                "bgp/pool-without-mac",
                "flat/blind:all",
                "flat/peer-cut:owner",
                "flat/raft-cut:owner",
                "bgp/raft-cut:leader",
                "flat/partition:owner",
                "flat/switch-rejects:owner",
                "bgp/switch-rejects:leader",
                "flat/switch-dead:owner",
                "flat/switch-hung:owner",
                "flat/vlan-lost:owner",
                "bgp/router-lost:leader",
                "two-hosts/controller-frozen:owner",
                "flat/blind:owner",
                "direct/member-dead"
            })
    void firstLeaderIsRemovedDespiteTheFault(String name) {
        FaultCase given = FaultCase.parse(name);
        var cluster = new ScriptedCluster(given.layout().settings(given.seed()));
        var injector = new FaultInjector(cluster, given.layout());
        SimNode node = injector.node(given.layout().leader);
        injector.prepare(given.last());
        cluster.run(2);
        injector.start(given.last());
        cluster.run(8);

        var removal = new Removal(cluster.world, node);
        removal.begin();
        for (int second = 0; second < 10 && !removal.isDone(); second++) {
            cluster.run(1);
        }

        SimNode other = injector.node(NodeRole.FOLLOWER);
        assertTrue(
                removal.isDone(),
                () -> Departure.of(other.state(), node.id, other.now()) + ", "
                        + new DepartureGuards(other.state(), node.id, other.now())
                                .objection(DepartureGuards.Kind.REMOVAL));
    }
}
