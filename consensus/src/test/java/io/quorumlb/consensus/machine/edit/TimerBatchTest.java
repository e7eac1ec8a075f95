package io.quorumlb.consensus.machine.edit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.manifest.UndoPlan;
import io.quorumlb.consensus.manifest.UndoPlanner;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.revision.Timers;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A batch with timer commands is one atomic revision that can be undone. */
class TimerBatchTest {
    private static final List<Command.Timed> MIXED = List.of(
            hold("be1"),
            new Command.DrainMember("web", "be2", OptionalLong.of(60_000)),
            new Command.RampMember("web", "be3", 60_000, 4));

    private ClusterState state = TestStates.latest();

    @BeforeEach
    void configure() {
        commit(new Command.CreateSegment(new Segment(0, "p2", IpPrefix.parse("10.20.0.0/24"), new TreeMap<>())));
        var monitor = TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);
        commit(new Command.CreatePool(TestObjects.pool(0, "web", HashAlgoVersion.V2, 256, monitor)));
        for (int i = 1; i <= 3; i++) {
            var key = MemberKey.parse("10.20.0.%d:8080".formatted(i));
            commit(new Command.CreateMember("web", "p2", new Member(0, 0, 0, "be" + i, key, 100, AdminState.ENABLED)));
        }
    }

    private void commit(Command command) {
        ApplyResult result = StateMachine.apply(state, command);
        assertInstanceOf(Outcome.Done.class, result.outcome(), result.outcome()::toString);
        state = result.state();
    }

    private String reject(Command command) {
        ApplyResult result = StateMachine.apply(state, command);
        assertSame(state, result.state());
        return assertInstanceOf(Outcome.Rejected.class, result.outcome()).field();
    }

    private void undo(long revision) {
        commit(assertInstanceOf(UndoPlan.Possible.class, UndoPlanner.of(state, revision))
                .command());
    }

    private static Command.Timed hold(String member) {
        return new Command.HoldMember("web", member, Health.DOWN, 60_000, "deploy");
    }

    private static Command.Batch batch(Command.Timed... timers) {
        return new Command.Batch(List.of(), List.of(timers));
    }

    private List<String> settings() {
        return state.model().members().values().stream()
                .map(member -> member.admin() + " " + member.ceiling())
                .toList();
    }

    @Test
    void batchHasTheEffectOfItsCommandsInOneRevision() {
        ClusterState start = state;
        MIXED.forEach(this::commit);
        Timers timers = state.timers();
        List<String> settings = settings();
        state = start;
        commit(new Command.Batch(List.of(), MIXED));
        assertEquals(start.revision() + 1, state.revision());
        assertEquals(3, timers.members().size());
        assertEquals(timers, state.timers());
        assertEquals(settings, settings());
    }

    @Test
    void oneInvalidCommandRejectsTheBatch() {
        assertEquals("members[web/be9].name", reject(batch(hold("be1"), hold("be9"))));
        assertEquals("members[web/be1].name", reject(batch(hold("be1"), hold("be1"))));
    }

    @Test
    void memberDeletedByTheBatchGetsNoTimer() {
        commit(new Command.Batch(List.of(new Command.DeleteMember("web", "be1")), List.of(hold("be1"))));
        assertEquals(Timers.none(), state.timers());
    }

    @Test
    void timerCommandsNeedFeatureLevelTwo() {
        var batch = new Command.Batch(List.of(), MIXED);
        assertEquals(batch, EntryCodec.fromWire(EntryCodec.toWire(batch)));
        assertEquals(OptionalInt.of(2), FeatureLevels.unmetLevel(batch, 1));
        assertEquals(OptionalInt.empty(), FeatureLevels.unmetLevel(batch(), 0));
    }

    @Test
    void undoReleasesAllHoldsAndRedoRestoresThem() {
        commit(batch(hold("be1"), hold("be2")));
        Timers held = state.timers();
        undo(state.revision());
        assertEquals(Timers.none(), state.timers());
        undo(state.revision());
        assertEquals(held, state.timers());
    }

    @Test
    void undoOfAnEnableRestoresDrainDeadlines() {
        commit(new Command.DrainMember("web", "be1", OptionalLong.of(60_000)));
        commit(new Command.DrainMember("web", "be2", OptionalLong.empty()));
        Timers timers = state.timers();
        List<String> settings = settings();
        commit(new Command.Batch(List.of(
                Command.setMemberAdmin("web", "be1", AdminState.ENABLED),
                Command.setMemberAdmin("web", "be2", AdminState.ENABLED))));
        assertEquals(Timers.none(), state.timers());
        undo(state.revision());
        assertEquals(timers, state.timers());
        assertEquals(settings, settings());
    }

    @Test
    void undoIsBlockedByALaterHoldOfOneMember() {
        commit(batch(hold("be1"), hold("be2")));
        long revision = state.revision();
        commit(new Command.HoldMember("web", "be2", Health.UP, 5_000, ""));
        var blocked = assertInstanceOf(UndoPlan.Blocked.class, UndoPlanner.of(state, revision));
        assertEquals(
                List.of(new UndoPlan.Conflict("hold of member web/be2 has changed since", revision + 1)),
                blocked.conflicts());
        assertEquals(Optional.of(Health.DOWN), state.heldHealth(1));
    }
}
