package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.revision.RevisionHistory;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.NodeCore;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.health.state.ProbeQueue;
import io.quorumlb.node.core.network.state.Neighbour;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.sourcenat.table.Hop;
import io.quorumlb.testing.RetainedObjects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a node keeps nothing of deleted objects, and that it can handle old timestamps. */
@Tag("slow")
@Tag("simulation")
class LongRunningTest {
    private static final int SAMPLES = 5;
    private static final int KINDS = 4;

    @Test
    void natServicesLeaveNothingBehind() {
        assertNoGrowth(Forwarding.NAT);
    }

    @Test
    void sourceNatServicesLeaveNothingBehind() {
        assertNoGrowth(Forwarding.SOURCE_NAT);
    }

    private static void assertNoGrowth(Forwarding mode) {
        boolean flat = mode == Forwarding.SOURCE_NAT;
        var cluster = new ScriptedCluster(
                WorldSettings.measured(3, 3).on(new NetworkPlan(flat, flat, false, List.of(mode), 0)));
        List<RetainedObjects> samples = new ArrayList<>(List.of(sample(cluster)));
        for (int round = 1; samples.size() < SAMPLES; round++) {
            createAndDelete(cluster, round);
            if (round % KINDS == 0) {
                cluster.run(15);
                samples.add(sample(cluster));
            }
        }

        assertEquals(Map.of(), RetainedObjects.growing(samples));
    }

    private static RetainedObjects sample(ScriptedCluster cluster) {
        return new RetainedObjects(
                cluster.world.nodes().stream()
                        .map(node -> List.of(node.state(), node.sourceNat().map(thread -> thread.replicator)))
                        .toList(),
                LongRunningTest::isExcluded);
    }

    /** Leaves out the bounded histories, the probes in flight and the simulation's own objects. */
    private static boolean isExcluded(Object object) {
        return object instanceof RevisionHistory
                || object instanceof Hop
                || object instanceof ProbeQueue
                || object instanceof Neighbour.Polling
                || (object instanceof RecordEntry entry && entry.isTombstone())
                || object.getClass().getSimpleName().startsWith("Sim");
    }

    private static void createAndDelete(ScriptedCluster cluster, int round) {
        SimTopology topology = cluster.world.topology;
        String name = "churn" + round;
        // The monitor tells this pool from the lasting one, whose members stay healthy.
        Pool pool = topology.pool(name)
                .withMonitor(WorldSettings.monitor(Duration.ofSeconds(1), Duration.ofMillis(400), 2, 3));
        boolean sourceNat = pool.forwarding() == Forwarding.SOURCE_NAT;
        cluster.commit(new Command.CreatePool(
                switch (round % KINDS) {
                    case 1 -> pool.withAffinityTimeout(Optional.of(Duration.ofSeconds(10)));
                    case 2 -> pool.withBalance(sourceNat ? BalanceMethod.LEAST_CONNECTIONS : BalanceMethod.HASH);
                    case 3 -> pool.withSinglePrimary(sourceNat);
                    default -> pool;
                }));
        List<Command.Edit> deletions = new ArrayList<>(List.of(new Command.DeleteListener(name)));
        for (int host = 1; host <= 3; host++) {
            var key = new MemberKey(topology.key(host).address(), 9_000 + round);
            String member = name + "-" + host;
            cluster.commit(new Command.CreateMember(
                    name, topology.segmentOf(host), new Member(0, 0, 0, member, key, 1, AdminState.ENABLED)));
            deletions.add(new Command.DeleteMember(name, member));
        }
        cluster.commit(new Command.CreateListener(name, topology.listener(name, topology.vip(round))));
        cluster.run(4);
        MemberHosts.Impairment failure = (_, host, monitor) ->
                Optional.of(MemberHosts.refused()).filter(_ -> host == 2 && monitor.equals(pool.monitor()));
        cluster.world.hosts.add(failure);
        cluster.commit(Command.setMemberAdmin(name, name + "-3", AdminState.DRAINED));
        cluster.run(2);
        cluster.commit(deletions.removeLast());
        cluster.run(1);
        deletions.add(new Command.DeletePool(name));
        cluster.commit(new Command.Batch(deletions));
        cluster.world.hosts.remove(failure);
    }

    @Test
    void stateFromYearsAgoCausesNoDefect() {
        for (SimNode node : ScriptedCluster.withSourceNat().world.nodes()) {
            NodeState state = node.state();
            for (int days : List.of(25, 50, 10 * 365, 100 * 365)) {
                for (int second = 0; second < 30; second++) {
                    MonotonicTime now = node.now().plus(Duration.ofDays(days).plusSeconds(second));
                    state = NodeCore.step(state, List.of(new NodeEvent.Tick()), now)
                            .state();
                    assertEquals(List.of(), state.defectsInEffect(), "day " + days);
                }
            }
        }
    }
}
