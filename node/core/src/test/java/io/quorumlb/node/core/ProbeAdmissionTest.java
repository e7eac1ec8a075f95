package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** One node with more members than it may probe at once. */
class ProbeAdmissionTest {
    private static final int MEMBERS = 2100;
    private static final int POOL_SIZE = 50;

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver node = cluster.node(ClusterFixture.N2);

    ProbeAdmissionTest() {
        cluster.node(ClusterFixture.N1).frozen = true;
        cluster.node(ClusterFixture.N3).frozen = true;
        HealthMonitor monitor = new HealthMonitor(
                ClusterFixture.MONITOR.check(),
                OptionalInt.empty(),
                Duration.ofMinutes(2),
                Duration.ofSeconds(5),
                1,
                3,
                Duration.ofSeconds(1));
        List<Command.Edit> edits = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            String pool = "p" + i / POOL_SIZE;
            if (i % POOL_SIZE == 0) {
                edits.add(new Command.CreatePool(TestObjects.pool(0, pool, HashAlgoVersion.V2, 256, monitor)));
            }
            edits.add(new Command.CreateMember(
                    pool,
                    "p2",
                    new Member(0, 0, 0, "m" + i, MemberKey.parse("10.20.0.2:" + (10_000 + i)), 1, AdminState.ENABLED)));
        }
        cluster.log.operator(new Command.Batch(edits));
    }

    private long probed() {
        return node.wanted(NodeEffect.Probe.class).stream()
                .map(NodeEffect.Probe::target)
                .filter(target -> target.key().port() >= 10_000)
                .map(ProbeTarget::memberId)
                .distinct()
                .count();
    }

    @Test
    void firstProbesFollowEachOtherInBatches() {
        cluster.run(Duration.ofMillis(20));
        assertEquals(32, probed());
        cluster.run(Duration.ofMillis(1500));
        assertEquals(MEMBERS, probed());
    }

    @Test
    void probesAfterAChangeOfAllChecksComeInBatches() {
        node.answering.addAll(cluster.log.state().model().members().keySet());
        cluster.run(Duration.ofMillis(1600));
        cluster.forget();
        cluster.log.operator(new Command.Batch(cluster.log.state().model().pools().values().stream()
                .filter(pool -> pool.name().startsWith("p"))
                .<Command.Edit>map(pool -> new Command.UpdatePool(
                        pool.name(), PoolFields.MONITOR.to(pool.monitor().withPort(OptionalInt.of(81)))))
                .toList()));
        cluster.run(Duration.ofMillis(20));
        assertEquals(32, probed());
        cluster.run(Duration.ofMillis(1500));
        assertEquals(MEMBERS, probed());
    }

    @Test
    void firstSuccessesOfABulkAreNeitherLoggedNorGossipedOneByOne() {
        node.answering.addAll(cluster.log.state().model().members().keySet());
        cluster.forget();
        cluster.run(Duration.ofMillis(1600));

        assertEquals(
                MEMBERS,
                node.state().probes().values().stream()
                        .skip(4)
                        .filter(MemberProbe::up)
                        .count());
        assertEquals(1, node.logged("wait for their first probe").size());
        int lines = node.logged("from=UNKNOWN to=UP").size();
        assertTrue(lines < 400, lines + " lines");
        int messages = node.wanted(NodeEffect.Gossip.class).size();
        assertTrue(messages < 60, messages + " messages");
    }

    @Test
    void noBatchStartsWhileThePreviousOneIsSlowlySucceeding() {
        node.muted.add(NodeEffect.Probe.class);
        cluster.run(Duration.ofMillis(20));
        List<ProbeTarget> first = node.wanted(NodeEffect.Probe.class).stream()
                .map(NodeEffect.Probe::target)
                .filter(target -> target.key().port() >= 10_000)
                .limit(10)
                .toList();

        for (ProbeTarget target : first) {
            node.deliver(new NodeEvent.ProbeFinished(
                    target.memberId(), target.number(), new ProbeResult(true, "connected")));
            cluster.run(Duration.ofMillis(100));
        }
        assertEquals(32, probed());

        cluster.run(Duration.ofMillis(200));
        assertEquals(32 + 128, probed());
    }

    @Test
    void probesBeyondTheLimitStartWhenOthersTimeOut() {
        node.silent.addAll(cluster.log.state().model().members().tailMap(5).keySet());
        cluster.run(Duration.ofSeconds(4));
        assertTrue(probed() > 1890 && probed() <= 1900, probed() + " in flight");
        cluster.run(Duration.ofSeconds(2));
        assertEquals(MEMBERS, probed());
    }

    @Test
    void lostResultsFreeTheirRoom() {
        node.muted.add(NodeEffect.Probe.class);
        cluster.run(Duration.ofSeconds(8));
        assertEquals(MEMBERS, probed());
    }
}
