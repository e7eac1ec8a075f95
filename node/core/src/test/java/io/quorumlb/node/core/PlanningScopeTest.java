package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.state.NodeEffect;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Incremental planning on a leader with more members than one scan covers. */
@Tag("slow")
class PlanningScopeTest {
    private static final int POOLS = 70;
    private static final int MEMBERS = 16;
    private static final int SLOTS = 256;
    private static final Duration TICK = Duration.ofMillis(20);

    private static final SimCluster WITH_MEMBERS = withMembers();

    private final SimCluster cluster = WITH_MEMBERS.copy();
    private final NodeDriver leader = cluster.node(ClusterFixture.N1);

    private static SimCluster withMembers() {
        SimCluster cluster = SimCluster.converged();
        NodeDriver leader = cluster.node(ClusterFixture.N1);
        for (int pool = 0; pool < POOLS; pool++) {
            String name = "p" + pool;
            cluster.log.operator(new Command.CreatePool(
                    TestObjects.pool(0, name, HashAlgoVersion.V2, SLOTS, ClusterFixture.MONITOR)));
            for (int i = 0; i < MEMBERS; i++) {
                MemberKey key = MemberKey.parse("10.20.0.2:" + (10_000 + pool * MEMBERS + i));
                cluster.log.operator(
                        new Command.CreateMember(name, "p2", new Member(0, 0, 0, "m" + i, key, 1, AdminState.ENABLED)));
            }
        }
        cluster.nodes()
                .forEach(node -> node.answering.addAll(
                        cluster.log.state().model().members().keySet()));
        cluster.until(
                () -> leader.report().pools().stream().allMatch(pool -> pool.state() == InstallState.CONVERGED),
                Duration.ofSeconds(30));
        cluster.run(Duration.ofSeconds(3));
        return cluster;
    }

    @Test
    void eachPoolOfALargeApplyGetsOneGeneration() {
        long single = cluster.log.state().history().values().stream()
                .filter(generations -> generations.getFirst().eligible().size() == MEMBERS)
                .count();
        assertEquals(POOLS, single);
    }

    @Test
    void thePoolsOfALargeApplyAreProposedInFewSteps() {
        long times = cluster.log.state().history().keySet().stream()
                .filter(id -> cluster.log.state().model().membersOf(id).size() == MEMBERS)
                .map(id -> leader.state().planning().pool(id).appliedAt().get(1L))
                .distinct()
                .count();
        assertTrue(times <= 8, times + " steps");
    }

    @Test
    void aRepeatedProbeResultCausesNoScan() {
        int scans = 0;
        for (int ticks = 0; ticks < 50; ticks++) {
            var before = leader.state().planning().due().byId();
            cluster.run(TICK);
            scans += leader.state().planning().due().byId().changedSince(before).size();
        }
        assertTrue(scans <= POOLS + 1, scans + " scans in one probe interval");
    }

    @Test
    void aLoneWriteIsPlannedAtOnceAndOverlappingWritesTogether() {
        assertEquals(1, drainAndCountProposals("p0"));
        cluster.run(TICK);
        assertEquals(0, drainAndCountProposals("p1"));
        assertEquals(0, drainAndCountProposals("p40"));
        cluster.until(() -> !leader.logged("generation proposed").isEmpty(), Duration.ofMillis(100));
        assertEquals(2, leader.logged("generation proposed").size());
    }

    @Test
    void theBatchWindowGrowsUnderAStreamOfWritesAndEndsWithIt() {
        leader.muted.add(NodeEffect.Propose.class);
        for (int pool = 0; pool < POOLS; pool++) {
            var _ = drainAndCountProposals("p" + pool);
        }
        assertEquals(Duration.ofMillis(400), leader.state().planning().batchWindow());

        leader.muted.clear();
        cluster.run(Duration.ofSeconds(10));
        cluster.forget();
        cluster.log.operator(Command.setMemberAdmin("p0", "m0", AdminState.ENABLED));
        cluster.run(TICK);
        assertEquals(1, leader.logged("generation proposed").size());
    }

    @Test
    void aBulkChangeIsCommittedForEveryPool() {
        cluster.forget();
        drainInEveryPool();
        cluster.until(() -> leader.logged("generation committed").size() == POOLS, Duration.ofSeconds(1));
        assertTrue(leader.state().planning().deferred().isEmpty());
    }

    @Test
    void poolsBeyondTheLimitWaitWithoutBeingPlanned() {
        drainInEveryPoolWhileNothingCommits();
        assertEquals(64, leader.logged("generation proposed").size());
        var planning = leader.state().planning();
        assertEquals(POOLS - 64, planning.deferred().byId().size());
        planning.deferred()
                .byId()
                .keySet()
                .forEach(id -> assertFalse(planning.pool(id).hasPendingCommit()));
    }

    @Test
    void aNewLeaderFinishesABulkChange() {
        drainInEveryPoolWhileNothingCommits();
        cluster.log.elect(ClusterFixture.N2);

        cluster.until(() -> leader.logged("generation committed").size() == POOLS, Duration.ofSeconds(10));
        assertTrue(leader.state().planning().deferred().isEmpty());
    }

    @Test
    void aMemberThatIsHeldDownPassesABulkChange() {
        drainInEveryPoolWhileNothingCommits();
        cluster.log.operator(new Command.HoldMember("p69", "m1", Health.DOWN, 60_000, "broken"));
        cluster.run(Duration.ofMillis(200));

        assertEquals(1, leader.logged("generation proposed pool=p69 ").size());
        assertEquals(0, leader.logged("generation proposed pool=p68 ").size());
    }

    @Test
    void aDeadMemberPassesABulkChange() {
        drainInEveryPoolWhileNothingCommits();
        cluster.answers(
                cluster.log
                        .state()
                        .model()
                        .member(poolId("p69"), "m1")
                        .orElseThrow()
                        .id(),
                false);

        cluster.until(() -> !leader.logged("generation proposed pool=p69 ").isEmpty(), Duration.ofMillis(3_600));
        assertEquals(0, leader.logged("generation proposed pool=p68 ").size());
    }

    @Test
    void onlyAWriteToItsOwnPoolOutdatesAPlan() {
        for (int i = 0; i < MEMBERS - 1; i++) {
            cluster.log.operator(Command.setMemberAdmin("p0", "m" + i, AdminState.DRAINED));
        }
        Plan held = planAfter(Command.setMemberWeight("p1", "m0", 2), "p0");
        assertInstanceOf(Plan.Held.class, held);
        assertSame(held, planAfter(Command.setMemberWeight("p1", "m0", 3), "p0"));
        assertNotSame(held, planAfter(Command.setMemberAdmin("p0", "m0", AdminState.ENABLED), "p0"));
    }

    private Plan planAfter(Command write, String pool) {
        cluster.log.operator(write);
        cluster.run(Duration.ofMillis(300));
        var planned = leader.state().planning().pool(poolId(pool)).planned().orElseThrow();
        assertEquals(cluster.log.state().revision(), planned.revision());
        return planned.plan();
    }

    private int poolId(String name) {
        return cluster.log.state().model().pool(name).orElseThrow().id();
    }

    private void drainInEveryPoolWhileNothingCommits() {
        cluster.forget();
        leader.muted.add(NodeEffect.Propose.class);
        drainInEveryPool();
        cluster.run(Duration.ofMillis(400));
    }

    private void drainInEveryPool() {
        for (int pool = 0; pool < POOLS; pool++) {
            cluster.log.operator(Command.setMemberAdmin("p" + pool, "m0", AdminState.DRAINED));
        }
    }

    private int drainAndCountProposals(String pool) {
        cluster.forget();
        cluster.log.operator(Command.setMemberAdmin(pool, "m0", AdminState.DRAINED));
        cluster.run(TICK);
        return leader.logged("generation proposed").size();
    }

    @Test
    void unanimouslyDownMemberIsPlannedAtOnce() {
        Member member = cluster.log.state().model().members().values().stream()
                .filter(one -> one.key().equals(MemberKey.parse("10.20.0.2:10333")))
                .findFirst()
                .orElseThrow();
        cluster.forget();
        cluster.answers(member.id(), false);
        Duration limit = Duration.ofMillis(3_600);
        cluster.until(() -> !leader.wanted(NodeEffect.Propose.class).isEmpty(), limit);
        assertEquals(
                Optional.of(member.poolId()),
                leader.wanted(NodeEffect.Propose.class).stream()
                        .map(NodeEffect.Propose::command)
                        .filter(Command.CommitGeneration.class::isInstance)
                        .map(command -> ((Command.CommitGeneration) command).poolId())
                        .findFirst());
    }
}
