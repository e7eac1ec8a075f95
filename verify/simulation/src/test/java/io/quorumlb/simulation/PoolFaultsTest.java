package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.departure.DepartureGuards;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** One pool's trouble costs another pool nothing. The clients use pool web; the other pool has be7 and be8. */
@Tag("slow")
@Tag("simulation")
class PoolFaultsTest {
    @ParameterizedTest
    @EnumSource(names = {"FLAT", "TWO_HOSTS", "BGP"})
    void nodeThatMissesAMemberLosesOnlyThatPool(ClusterLayout layout) {
        var site = new Site(layout);
        IpAddress other = site.world.topology.vip(1);
        SimNode node = site.receivers(other).getFirst();
        if (layout.hasOwner()) {
            site.moveWebTo(node);
        }

        RunningStep fault = site.begin("blind-to %s be7".formatted(node));
        site.serveFor(7);
        assertFalse(site.receivers(other).contains(node));
        site.serveFor(5);
        assertTrue(site.receivers(site.world.topology.vip()).contains(node));
        assertEquals(Map.of(), site.cluster.latest().outOfService());

        fault.end();
        site.begin("blind-to %s be1".formatted(node));
        site.cluster.run(7);
        site.serveFor(12);
        assertEquals(Map.of(), site.cluster.latest().outOfService());
    }

    @ParameterizedTest
    @CsvSource({"FLAT, both, 30", "BGP, in, 50", "TWO_HOSTS, out, 30"})
    void lossyMemberMovesNothing(ClusterLayout layout, String direction, int percent) {
        assertNothingMoves(layout, direction, percent, 120);
    }

    @ParameterizedTest
    @Tag("long")
    @Timeout(3_600)
    @CsvSource({"FLAT, both, 10", "FLAT, both, 30", "FLAT, in, 70", "BGP, out, 30", "BGP, in, 90", "TWO_HOSTS, in, 50"})
    void lossyMemberMovesNothingInHalfAnHour(ClusterLayout layout, String direction, int percent) {
        assertNothingMoves(layout, direction, percent, 1_800);
    }

    private static void assertNothingMoves(ClusterLayout layout, String direction, int percent, int seconds) {
        var site = new Site(layout);
        // Flap damping would hold the member out, and leave little to judge.
        site.keepFlappingMembers();
        ClusterState before = site.cluster.latest();
        List<SimNode> receivers = site.receivers(site.world.topology.vip(1));
        site.begin("server-port-lossy be7 %s %d".formatted(direction, percent));
        for (int second = 0; second < seconds; second++) {
            site.serveFor(1);
            assertEquals(Map.of(), site.cluster.latest().outOfService());
            assertEquals(Map.of(), site.cluster.latest().movedGateways());
            assertEquals(before.vipOwners(), site.cluster.latest().vipOwners());
            assertEquals(receivers, site.receivers(site.world.topology.vip(1)));
        }
        assertEquals(0, site.world.logged().getOrDefault("pool-fault", 0));

        site.begin("blind-to %s be8".formatted(receivers.getFirst()));
        site.serveFor(7);
        assertFalse(site.receivers(site.world.topology.vip(1)).contains(receivers.getFirst()));
    }

    @ParameterizedTest
    @CsvSource({"TWO_HOSTS, router-lost", "BGP, router-lost", "FLAT, vlan-lost"})
    void slowPoolDelaysNoReturnToService(ClusterLayout layout, String fault) {
        var site = new Site(layout);
        site.injector.start(new LastingFault(FaultKind.POOL_PROBED_HOURLY, LastingFault.Scope.NONE, List.of()));
        site.cluster.run(3);
        SimNode node = site.injector.node(NodeRole.FOLLOWER);
        site.world.begin("%s %s for 8".formatted(fault, node));
        site.cluster.run(8);
        assertFalse(site.cluster.latest().inService(node.id));

        site.cluster.run(8);

        assertTrue(site.cluster.latest().inService(node.id));
        // Its routes return after the hold-down.
        site.cluster.run(6);
        SimNode leader = site.cluster.leader();
        assertEquals(
                Optional.empty(),
                new DepartureGuards(leader.state(), leader.id, leader.now())
                        .objection(DepartureGuards.Kind.MAINTENANCE));
        site.serveFor(2);
    }

    private static final class Site {
        final ScriptedCluster cluster;
        final World world;
        final FaultInjector injector;
        private final SteadyClients clients;

        Site(ClusterLayout layout) {
            cluster = new ScriptedCluster(layout.settings(1));
            world = cluster.world;
            injector = new FaultInjector(cluster, layout);
            injector.prepare(new LastingFault(FaultKind.POOL_REACHED_BY, LastingFault.Scope.NONE, List.of()));
            cluster.run(5);
            clients = new SteadyClients(world);
            clients.open(8);
            cluster.run(3);
        }

        /** Begins a step whose host or rate a plan cannot name. */
        RunningStep begin(String text) {
            List<String> words = List.of(text.split(" ", -1));
            StepKind kind = Names.find("a step", words.getFirst(), StepKind.all());
            return RunningStep.begin(
                    world, new PlanStep(Duration.ZERO, kind, words.subList(1, words.size()), Optional.empty()));
        }

        List<SimNode> receivers(IpAddress vip) {
            return new SimRoutes(world).towards(vip);
        }

        void moveWebTo(SimNode node) {
            cluster.commit(new Command.AssignVips(List.of(VipAssignment.move(world.topology.vip(), node.id)), "test"));
            cluster.run(1);
        }

        void keepFlappingMembers() {
            PoolGuards usual = PoolGuards.DEFAULT;
            var guards = new PoolGuards(
                    100,
                    100,
                    0,
                    new PoolGuards.Flapping(0, 0, Duration.ofSeconds(1)),
                    usual.generationInterval(),
                    usual.settleMax());
            cluster.commit(new Command.UpdatePool("other", PoolFields.GUARDS.to(guards)));
        }

        void serveFor(int seconds) {
            for (int i = 0; i < seconds; i++) {
                cluster.run(1);
                assertEquals(List.of(), clients.round());
            }
        }
    }
}
