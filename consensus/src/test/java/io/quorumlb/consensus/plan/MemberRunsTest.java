package io.quorumlb.consensus.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.command.RunAction;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ConnectionRetention;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.revision.MemberClaim;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of runs, together with the generations that the planner derives from them. */
class MemberRunsTest {
    private static final RunAction CLAIM = new RunAction.Claim("anna@ci", "");
    private static final RunAction DRAIN = new RunAction.Drain(1);
    private static final RunAction DRAIN_FREELY = new RunAction.Drain(100);
    private static final RunAction ENABLE = new RunAction.Enable(0);
    private static final RunAction RELEASE = new RunAction.Release();
    private static final RunAction STOP = new RunAction.Stop();

    private PoolFixture web = PoolFixture.up(3);

    private static Command.StepMemberRun step(String run, RunAction action, int... members) {
        return new Command.StepMemberRun(
                run, IntStream.of(members).mapToObj(id -> "web/be" + id).toList(), action);
    }

    private void steps(String run, int member, RunAction... actions) {
        for (RunAction action : actions) {
            Command command = step(run, action, member);
            assertEquals(command, EntryCodec.fromWire(EntryCodec.toWire(command)));
            web.apply(command);
            assertEquals(web.state, SnapshotCodec.fromWire(SnapshotCodec.toWire(web.state)));
        }
    }

    private String rejected(Cause cause, Command command) {
        ApplyResult result = StateMachine.apply(web.state, command);
        Outcome.Rejected rejection = assertInstanceOf(Outcome.Rejected.class, result.outcome());
        assertEquals(cause, rejection.cause(), rejection::message);
        assertEquals(web.state, result.state());
        return rejection.message();
    }

    private Member member(int id) {
        return web.state.model().members().find(id).orElseThrow();
    }

    private Optional<MemberClaim> claim(int id) {
        return web.state.timers().of(id).claim();
    }

    @Test
    void eachStepIsOneRevisionAndItsRepetitionNone() {
        assertEquals(OptionalInt.of(3), FeatureLevels.unmetLevel(step("a", CLAIM, 1), 2));
        for (RunAction action : List.of(CLAIM, DRAIN, ENABLE, RELEASE)) {
            long revision = web.state.revision();
            steps("a", 1, action, action);
            assertEquals(revision + 1, web.state.revision(), action::toString);
            assertEquals(action.equals(DRAIN), member(1).admin() == AdminState.DRAINED);
            assertEquals(OptionalLong.empty(), web.state.timers().nextMillis(), "a claim wakes no leader");
        }
        assertEquals(Optional.empty(), claim(1));
    }

    @Test
    void claimTakesAllMembersOrNone() {
        steps("a", 2, CLAIM);

        assertTrue(rejected(Cause.IN_USE, step("b", CLAIM, 1, 2)).contains("web/be2 is claimed by run a (anna@ci)"));
        rejected(Cause.STALE, step("b", DRAIN, 2));
        steps("b", 2, RELEASE, STOP);
        assertTrue(claim(2).orElseThrow().isHeldBy("a"));
    }

    @Test
    void secondRunWaitsUntilTheFirstHasReleasedItsMember() {
        steps("a", 1, CLAIM, DRAIN, ENABLE);
        steps("b", 2, CLAIM);

        rejected(Cause.IN_USE, step("b", DRAIN, 2));
        steps("a", 1, RELEASE);
        steps("b", 2, DRAIN);
    }

    @Test
    void guardCountsDrainsThatNoGenerationReflectsYet() {
        web = PoolFixture.up(2);
        steps("a", 1, CLAIM, DRAIN_FREELY);
        steps("b", 2, CLAIM);
        assertEquals(List.of(1, 2), web.eligible());

        assertTrue(rejected(Cause.IN_USE, step("b", DRAIN_FREELY, 2)).contains("wait for be1 to serve"));
        web.commit();
        steps("a", 1, ENABLE, RELEASE);
        rejected(Cause.IN_USE, step("b", DRAIN_FREELY, 2));
        web.commit();
        steps("b", 2, DRAIN_FREELY);
    }

    @Test
    void drainThatTheDisruptionGuardWouldHoldNeedsAnOverride() {
        web = PoolFixture.up(4);
        web.apply(step("a", CLAIM, 1, 2, 3));

        assertTrue(rejected(Cause.LIMIT, step("a", DRAIN, 1, 2, 3)).contains("slots of pool 'web' (limit 60 %)"));
        web.override(Guard.DISRUPTION);
        web.apply(step("a", DRAIN, 1, 2, 3));
        web.commit();
        assertEquals(List.of(4), web.eligible());
    }

    @Test
    void lastMemberIsKeptButOneThatIsDownCanBeDrained() {
        web = PoolFixture.up(2);
        web.see(PoolFixture.DOWN, 1);
        web.commit();
        web.apply(step("a", CLAIM, 1, 2));

        assertTrue(rejected(Cause.IN_USE, step("a", DRAIN, 2)).contains("without a serving member"));
        steps("a", 1, DRAIN, STOP);
        rejected(Cause.LIMIT, step("a", DRAIN, 2));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void lastMemberIsKeptWhileItsCheckFailsFromLevelFour(int level) {
        web = PoolFixture.up(2, TestStates.atLevel(level));
        web.apply(step("a", CLAIM, 1, 2));
        for (int member : List.of(1, 2)) {
            web.see(PoolFixture.DOWN, member);
            web.commit();
        }

        steps("a", 1, DRAIN);
        if (level == 3) {
            steps("a", 2, DRAIN);
        } else {
            assertTrue(rejected(Cause.IN_USE, step("a", DRAIN, 2)).contains("the last member that served"));
        }
    }

    @Test
    void poolWithoutAPrimaryKeepsItsFormerPrimaryAndEverySuccessor() {
        useSourceNat();
        web.apply(new Command.UpdatePool("web", PoolFields.SINGLE_PRIMARY.to(true)));
        web.commit();
        web.apply(step("a", CLAIM, 1, 2));
        rejected(Cause.IN_USE, step("a", DRAIN, 1));
        web.apply(new Command.PromoteMember("web", "be2", web.current().number()));
        assertEquals(List.of(), web.eligible());

        assertTrue(rejected(Cause.IN_USE, step("a", DRAIN, 1)).contains("has no primary"));
        rejected(Cause.IN_USE, step("a", DRAIN, 2));
        web.commit();
        steps("a", 1, DRAIN);
    }

    private void useSourceNat() {
        web.apply(new Command.SetSegmentGateways(new Segment(
                0,
                "p2",
                IpPrefix.parse("10.20.0.0/24"),
                new TreeMap<>(Map.of(new NodeId("n1"), IpAddress.parse("10.20.0.251"))))));
        web.apply(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
    }

    @Test
    void adjustmentToTheLoadIsNoDisruption() {
        web = PoolFixture.up(2);
        useSourceNat();
        web.apply(Command.CommitGeneration.repeating(web.current(), web.state.revision(), "load")
                .withCause(GenerationCause.LOAD)
                .withLoad(new LoadWeights(new TreeMap<>(Map.of(2, 10)), new TreeSet<>())));

        web.apply(step("a", CLAIM, 1));
        web.apply(step("a", DRAIN, 1));
    }

    private static Listener listener(Protocol protocol) {
        return TestObjects.listener(0, "www", IpAddress.parse("192.0.2.10"), protocol, 80, 0);
    }

    @Test
    void poolThatFailsOpenNeedsAnOverride() {
        web.apply(new Command.CreateListener("web", listener(Protocol.TCP).withWhenEmpty(new EmptyPolicy.FailOpen())));
        web.see(PoolFixture.DOWN, 1, 2, 3);
        web.commit();
        steps("a", 1, CLAIM);

        assertTrue(rejected(Cause.IN_USE, step("a", DRAIN, 1)).contains("failing open"));
        web.override(Guard.DISRUPTION);
        steps("a", 1, DRAIN);
    }

    @Test
    void drainDoesNotStartPanicMode() {
        web.guards(new PoolGuards(50, 60, 60, PoolGuards.Flapping.DEFAULT, Duration.ZERO, Duration.ZERO));
        web.see(PoolFixture.DOWN, 3);
        web.commit();
        steps("a", 1, CLAIM);

        assertTrue(rejected(Cause.IN_USE, step("a", DRAIN, 1)).contains("panic mode (threshold 60 %): wait for be3"));
        web.drain(3);
        steps("a", 1, DRAIN);
    }

    @ParameterizedTest
    @EnumSource(names = {"TCP", "UDP"})
    void movedClientsLeaveTheMemberUntilItServesAgain(Protocol protocol) {
        web.apply(new Command.CreateListener("web", listener(protocol)));
        if (protocol == Protocol.TCP) {
            web.apply(
                    new Command.UpdatePool("web", PoolFields.AFFINITY_TIMEOUT.to(Optional.of(Duration.ofMinutes(5)))));
        }
        var move = new RunAction.MoveClients();
        assertEquals(OptionalInt.of(4), FeatureLevels.unmetLevel(step("a", move, 1), 3));
        rejected(Cause.STALE, step("a", move, 1));
        for (int turn = 0; turn < 2; turn++) {
            steps("a", 1, CLAIM, DRAIN);
            web.commit();
            assertTrue(ConnectionRetention.keepsClients(web.state, web.pool(), member(1)));

            steps("a", 1, move, move);
            web.commit();
            assertFalse(ConnectionRetention.keepsClients(web.state, web.pool(), member(1)));
            assertTrue(web.current().keepsConnections(1));
            assertInstanceOf(Plan.Keep.class, web.plan());
            steps("a", 1, ENABLE);
            web.commit();
        }
    }

    @Test
    void onlyTheRunEnablesItsMemberUntilItStops() {
        steps("a", 1, CLAIM, DRAIN);
        Command enable = Command.setMemberAdmin("web", "be1", AdminState.ENABLED);

        assertTrue(rejected(Cause.IN_USE, enable).contains("lbctl member run --cancel a"));
        rejected(Cause.IN_USE, new Command.Batch(List.of((Command.Edit) enable)));
        steps("a", 1, STOP);
        web.apply(enable);
        assertEquals(Optional.empty(), claim(1));
    }

    @Test
    void laterRunEnablesWhatARunDrainedButNotWhatAnOperatorDrained() {
        steps("a", 1, CLAIM, DRAIN, STOP);
        web.commit();
        web.drain(2);
        web.commit();

        steps("b", 1, CLAIM, DRAIN, ENABLE, RELEASE);
        steps("b", 2, CLAIM, DRAIN, ENABLE, RELEASE);

        assertEquals(AdminState.ENABLED, member(1).admin());
        assertEquals(AdminState.DRAINED, member(2).admin());
    }

    @Test
    void operatorsDrainOutlastsARunThatHadDrainedTheMember() {
        var drain = new Command.DrainMember("web", "be1", OptionalLong.empty());
        steps("a", 1, CLAIM, DRAIN);
        web.apply(drain);
        steps("a", 1, DRAIN, ENABLE, RELEASE);
        assertEquals(AdminState.DRAINED, member(1).admin());

        web.apply(Command.setMemberAdmin("web", "be1", AdminState.ENABLED));
        steps("b", 1, CLAIM, DRAIN, STOP);
        web.apply(drain);
        steps("c", 1, CLAIM, DRAIN, ENABLE, RELEASE);
        assertEquals(AdminState.DRAINED, member(1).admin());
    }

    @Test
    void pendingDeletionIsNotCancelled() {
        steps("a", 1, CLAIM, DRAIN);
        web.apply(new Command.DrainMember("web", "be1", OptionalLong.of(60_000)));

        steps("a", 1, ENABLE, RELEASE);

        assertTrue(web.state.timers().of(1).drain().isPresent());
    }

    @Test
    void drainOfARampingMemberLeavesNoCeilingBehind() {
        web.apply(Command.setMemberWeight("web", "be1", 3));
        web.commit();
        steps("a", 1, CLAIM, DRAIN_FREELY, new RunAction.Enable(60_000));
        assertEquals(1, member(1).ceiling());

        steps("a", 1, DRAIN_FREELY, ENABLE);

        assertEquals(3, member(1).ceiling());
    }

    @Test
    void resumedRunIsFencedAndCanBeResumedOnlyOnce() {
        steps("a", 1, CLAIM, DRAIN);
        var resume = new RunAction.Claim("", "a");

        steps("b", 1, resume);

        rejected(Cause.STALE, step("c", resume, 1));
        rejected(Cause.STALE, step("a", ENABLE, 1));
        assertTrue(claim(1).orElseThrow().drainedByRun());
    }

    /** Runs and the leader take their steps in a random order. A rejected step is tried again later. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void interleavedRunsAllFinishWithoutAHeldDrainOrAnEmptyPool(long seed) {
        var random = new SplittableRandom(seed);
        int size = random.nextInt(2, 6);
        web = PoolFixture.up(size);
        List<Deque<Command.StepMemberRun>> runs = new ArrayList<>();
        for (int run = 0; run < 6; run++) {
            int[] members =
                    random.ints(random.nextInt(1, 3), 1, size + 1).distinct().toArray();
            Deque<Command.StepMemberRun> steps = new ArrayDeque<>(List.of(step("r" + run, CLAIM, members)));
            for (int member : members) {
                for (RunAction action : List.of(DRAIN_FREELY, ENABLE, RELEASE)) {
                    steps.add(step("r" + run, action, member));
                }
            }
            runs.add(steps);
        }
        for (int round = 0; round < 5_000 && !runs.isEmpty(); round++) {
            Plan plan = web.plan();
            assertEquals(List.of(), PoolFixture.codes(plan));
            if (plan instanceof Plan.Commit && random.nextInt(5) == 0) {
                web.commit();
            }
            Deque<Command.StepMemberRun> run = runs.get(random.nextInt(runs.size()));
            ApplyResult result = StateMachine.apply(web.state, run.element());
            if (result.outcome() instanceof Outcome.Rejected rejection) {
                assertEquals(Cause.IN_USE, rejection.cause(), rejection::message);
            } else {
                web.state = result.state();
                run.remove();
                runs.removeIf(Deque::isEmpty);
            }
            assertFalse(web.eligible().isEmpty());
        }
        assertEquals(List.of(), runs);
        assertEquals(0, web.state.timers().members().size());
    }
}
