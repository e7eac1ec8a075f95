package io.quorumlb.consensus.plan;

import static io.quorumlb.consensus.plan.PoolFixture.DOWN;
import static io.quorumlb.consensus.plan.PoolFixture.UP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.revision.RevisionHistory;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.net.Ipv4Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Writes that are committed between a leader's plan and its proposal. */
class ConcurrentWritesTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");

    private final PoolFixture web = PoolFixture.up(4);

    private static Command.CommitGeneration command(Plan plan) {
        return assertInstanceOf(Plan.Commit.class, plan).command();
    }

    private Command.CommitGeneration healthOnly() {
        return command(Planner.healthOnly(web.state, web.pool(), web.view()));
    }

    private void commit(Command.CommitGeneration planned) {
        web.apply(planned);
        assertEquals(planned.expected(), web.current().build().digest(), "nodes build the committed digest");
    }

    private static String rejected(PoolFixture pool, Command planned) {
        ApplyResult applied = StateMachine.apply(pool.state, planned);
        assertSame(pool.state, applied.state());
        var refused = assertInstanceOf(Outcome.Rejected.class, applied.outcome());
        assertEquals(Outcome.Cause.STALE, refused.cause());
        return refused.message();
    }

    private static Command otherPool(PoolFixture pool) {
        return new Command.CreatePool(TestObjects.pool(
                0, "other", HashAlgoVersion.V2, 256, pool.pool().monitor()));
    }

    @Test
    void writeToAnotherPoolDoesNotRejectAGeneration() {
        web.see(DOWN, 1);
        var planned = command(web.plan());
        web.apply(otherPool(web));
        commit(planned);
        assertEquals(List.of(2, 3, 4), web.eligible());
        assertInstanceOf(Plan.Keep.class, web.plan());
    }

    @Test
    void levelOneRejectsAGenerationAfterAnyWrite() {
        PoolFixture old = PoolFixture.up(4, TestStates.before(Feature.CONCURRENT_WRITES));
        old.see(DOWN, 1);
        var planned = command(old.plan());
        old.apply(otherPool(old));
        assertEquals("planned from revision 6, now 7", rejected(old, planned));
    }

    @Test
    void writesToTheSamePoolTakeEffectInTheNextGeneration() {
        web.see(DOWN, 1);
        var planned = command(web.plan());
        web.apply(Command.setMemberWeight("web", "be2", 2));
        web.drain(3);
        web.add(5);
        commit(planned);
        assertEquals(List.of(2, 3, 4), web.eligible());
        assertEquals(planned.revision(), web.current().revision());
        assertEquals(
                AdminState.ENABLED,
                List.copyOf(web.current().settings().members().values()).get(2).admin());
        web.override(Guard.DISRUPTION);
        web.commit();
        assertEquals(List.of(2, 4, 5), web.eligible());
    }

    static Stream<Command> withdrawals() {
        return Stream.of(
                Command.setMemberAdmin("web", "be1", AdminState.DRAINED),
                Command.setMemberWeight("web", "be1", 0),
                Command.setMemberCeiling("web", "be1", 0),
                new Command.HoldMember("web", "be1", Health.DOWN, 60_000, "deploy"),
                new Command.DeleteMember("web", "be1"));
    }

    @ParameterizedTest
    @MethodSource("withdrawals")
    void withdrawnMemberDoesNotEnterTheTable(Command withdrawal) {
        web.see(DOWN, 1);
        web.commit();
        web.see(UP, 1);
        var whole = command(web.plan());
        var health = healthOnly();
        web.apply(withdrawal);
        assertTrue(rejected(web, whole).contains("member 'be1' was"));
        assertTrue(rejected(web, health).contains("member 'be1' was"));
    }

    @Test
    void drainDoesNotLeaveOnlyAMemberThatWasDeletedMeanwhile() {
        web.drain(1, 2);
        var planned = command(web.plan());
        web.apply(new Command.DeleteMember("web", "be3"));
        assertEquals("planned from revision 8, now 9: member 'be3' was deleted since", rejected(web, planned));
    }

    @Test
    void overrideIsNotUsedUpByAGenerationThatDidNotSeeIt() {
        web.drain(1);
        var planned = command(web.plan());
        web.override(Guard.FLAPPING);
        assertTrue(rejected(web, planned).contains("overridden"));
    }

    @Test
    void removalOfADeadMemberSurvivesEveryConflictingWrite() {
        web.see(DOWN, 2);
        web.commit();
        web.see(UP, 2);
        web.see(DOWN, 1);
        var planned = healthOnly();
        web.drain(2);
        web.apply(new Command.DeleteMember("web", "be3"));
        web.override(Guard.FLAPPING);
        web.add(5);
        commit(planned);
        assertEquals(List.of(3, 4), web.eligible());
    }

    @Test
    void healthOnlyPlanReturnsARecoveredMember() {
        web.see(DOWN, 1);
        web.commit();
        web.see(UP, 1);
        var planned = healthOnly();
        web.apply(new Command.DeleteMember("web", "be3"));
        commit(planned);
        assertEquals(List.of(1, 2, 3, 4), web.eligible());
    }

    @Test
    void monitorThatWasSetAfterThePlanStaysUntried() {
        web.apply(Command.setPoolMonitor("web", monitor(3)));
        var planned = command(web.plan());
        assertTrue(planned.monitorTried());
        web.apply(Command.setPoolMonitor("web", monitor(4)));
        commit(planned);
        assertTrue(web.pool().monitorUntried());
    }

    @Test
    void upgradeSurvivesOtherWritesButNotAnotherUpgrade() {
        web.apply(new Command.PreparePoolUpgrade("web", HashAlgoVersion.V2, 2048));
        var planned = UpgradePlan.of(web.state, web.current(), HashAlgoVersion.V2, 2048)
                .command();
        web.apply(otherPool(web));
        assertInstanceOf(
                Outcome.Done.class, StateMachine.apply(web.state, planned).outcome());
        web.apply(new Command.PreparePoolUpgrade("web", HashAlgoVersion.V2, 4096));
        assertTrue(rejected(web, planned).contains("upgrade changed"));
    }

    @Test
    void revisionThatIsNotKeptIsRejected() {
        web.see(DOWN, 1);
        var planned = command(web.plan());
        rejected(web, planned.withRevision(planned.revision() + 1));
        web.apply(otherPool(web));
        web.state = web.state.withRevisions(RevisionHistory.none());
        rejected(web, planned);
    }

    @Test
    void deletedSegmentDoesNotHoldUpGatewayFailoverFromLevelTwo() {
        for (PoolFixture site : List.of(web, PoolFixture.up(4, TestStates.before(Feature.CONCURRENT_WRITES)))) {
            site.apply(segment("stays", 30));
            site.apply(segment("goes", 40));
            SortedMap<GatewayId, NodeId> moved =
                    new TreeMap<>(Map.of(new GatewayId(2, N1), N2, new GatewayId(3, N1), N2));
            site.apply(new Command.DeleteSegment("goes"));
            ApplyResult applied =
                    StateMachine.apply(site.state, new Command.AssignGateways(new TreeMap<>(), moved, "n1 is silent"));
            assertEquals(
                    site == web ? Map.of(new GatewayId(2, N1), N2) : Map.of(),
                    applied.state().movedGateways());
        }
    }

    private static HealthMonitor monitor(int rise) {
        return TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), rise, 3);
    }

    private static Command segment(String name, int network) {
        SortedMap<NodeId, Ipv4Address> gateways = new TreeMap<>();
        gateways.put(N1, Ipv4Address.parse("10.%d.0.251".formatted(network)));
        gateways.put(N2, Ipv4Address.parse("10.%d.0.252".formatted(network)));
        return new Command.CreateSegment(
                new Segment(0, name, IpPrefix.parse("10.%d.0.0/24".formatted(network)), gateways));
    }
}
