package io.quorumlb.consensus.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.manifest.UndoPlan;
import io.quorumlb.consensus.manifest.UndoPlanner;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.HashAlgoVersion;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Changes a running pool's algorithm or slot count. */
class PoolUpgradeTest {
    private static final int MINUTES = 60_000;

    private final PoolFixture web = PoolFixture.up(4);

    private Pool pool() {
        return web.pool();
    }

    private ClusterState state() {
        return web.state;
    }

    private PoolGeneration last() {
        return web.current();
    }

    private Outcome apply(Command command) {
        ApplyResult applied = StateMachine.apply(web.state, command);
        web.state = applied.state();
        return applied.outcome();
    }

    private Outcome requested(HashAlgoVersion algorithm, int slots) {
        return apply(new Command.PreparePoolUpgrade("web", algorithm, slots));
    }

    @Test
    void pendingUpgradeChangesNothing() {
        PoolGeneration before = last();
        long revision = state().revision();
        assertInstanceOf(Outcome.Done.class, requested(HashAlgoVersion.V2, 4096));
        assertEquals(before, last());
        assertEquals(1024, pool().slots());
        assertEquals(4096, pool().upgrade().orElseThrow().slots());
        assertEquals(revision + 1, pool().upgrade().orElseThrow().revision());
        assertInstanceOf(Plan.Keep.class, web.plan());
    }

    @Test
    void activationChangesThePoolAndItsTableInOneEntry() {
        requested(HashAlgoVersion.V1, 4096);
        assertInstanceOf(
                Outcome.Done.class,
                apply(UpgradePlan.of(state(), last(), HashAlgoVersion.V1, 4096).command()));
        assertEquals(HashAlgoVersion.V1, pool().algorithm());
        assertEquals(4096, pool().slots());
        assertEquals(Optional.empty(), pool().upgrade());
        assertEquals(last().build().digest(), last().expected());
    }

    @Test
    void aChangeInBetweenIsNotHeldUpAndAnOutdatedUpgradeIsRefused() {
        requested(HashAlgoVersion.V1, 2048);
        Command early =
                UpgradePlan.of(state(), last(), HashAlgoVersion.V1, 2048).command();
        web.drain(1);
        web.commit();
        assertEquals(1024, last().slots());
        assertEquals(
                Outcome.Cause.STALE,
                assertInstanceOf(Outcome.Rejected.class, apply(early)).cause());
        assertEquals(2048, pool().upgrade().orElseThrow().slots());
    }

    @Test
    void cancelledUpgradeCannotBeActivated() {
        requested(HashAlgoVersion.V1, 2048);
        Command.CommitGeneration late =
                UpgradePlan.of(state(), last(), HashAlgoVersion.V1, 2048).command();
        assertInstanceOf(Outcome.Done.class, apply(new Command.CancelPoolUpgrade("web")));
        assertEquals(
                Outcome.Cause.STALE,
                assertInstanceOf(Outcome.Rejected.class, apply(late)).cause());
        Outcome again = apply(new Command.CancelPoolUpgrade("web"));
        assertEquals(
                "pool 'web' has no pending upgrade: it uses algorithm V2 and 1024 slots",
                assertInstanceOf(Outcome.Rejected.class, again).message());
    }

    @Test
    void pendingUpgradeExpiresAfterTenMinutes() {
        web.apply(new Command.AdvanceClock(1_000));
        requested(HashAlgoVersion.V1, 2048);
        web.apply(new Command.AdvanceClock(1_000 + 10 * MINUTES - 1));
        assertTrue(pool().upgrade().isPresent());
        web.apply(new Command.AdvanceClock(1_000 + 10 * MINUTES));
        assertEquals(Optional.empty(), pool().upgrade());
        assertEquals(1024, pool().slots());
    }

    @Test
    void unbuildableTableIsRejectedAtOnce() {
        assertEquals(
                "slots 1000: expected a power of two in 256..65536",
                assertInstanceOf(Outcome.Rejected.class, requested(HashAlgoVersion.V2, 1000))
                        .message());
        web.apply(Command.setMemberWeight("web", "be1", 300));
        var starved = assertInstanceOf(Outcome.Rejected.class, requested(HashAlgoVersion.V2, 256));
        assertEquals("member.weight", starved.field());
    }

    @Test
    void undoOfAnUpgradeRequestsTheFormerTable() {
        requested(HashAlgoVersion.V1, 2048);
        long revision = state().revision();
        web.apply(UpgradePlan.of(state(), last(), HashAlgoVersion.V1, 2048).command());
        var undone = assertInstanceOf(UndoPlan.Possible.class, UndoPlanner.of(state(), revision));
        ApplyResult applied = StateMachine.apply(state(), undone.command());
        Pool after = applied.state().model().pool("web").orElseThrow();
        assertEquals(2048, after.slots());
        assertEquals(1024, after.upgrade().orElseThrow().slots());
        assertEquals(HashAlgoVersion.V2, after.upgrade().orElseThrow().algorithm());
        var nothing = assertInstanceOf(UndoPlan.Blocked.class, UndoPlanner.of(state(), state().revision()));
        assertTrue(nothing.conflicts().getFirst().reason().contains("revert that revision instead"));
    }

    @Test
    void undoCancelsAPendingUpgrade() {
        requested(HashAlgoVersion.V1, 2048);
        var undone = assertInstanceOf(UndoPlan.Possible.class, UndoPlanner.of(state(), state().revision()));
        assertEquals(
                Optional.empty(),
                StateMachine.apply(state(), undone.command())
                        .state()
                        .model()
                        .pool("web")
                        .orElseThrow()
                        .upgrade());
    }
}
