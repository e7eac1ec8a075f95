package io.quorumlb.consensus.machine.edit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.ClusterState.LastIds;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.HashAlgoVersion;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ObjectIdsTest {
    private ClusterState state = TestStates.latest();

    private static Command.Edit pool(String name) {
        var monitor = TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);
        return new Command.CreatePool(TestObjects.pool(0, name, HashAlgoVersion.V2, 256, monitor));
    }

    private int done(Command command) {
        ApplyResult applied = StateMachine.apply(state, command);
        state = applied.state();
        return assertInstanceOf(Outcome.Done.class, applied.outcome()).id();
    }

    private void lastPool(int id) {
        state = state.withLastIds(new LastIds(0, id, 0, 0));
    }

    @Test
    void freeIdsAreReusedAfterTheHighest() {
        assertEquals(1, done(pool("a")));
        assertEquals(2, done(pool("b")));
        lastPool(65_534);
        assertEquals(65_535, done(pool("c")));
        assertEquals(3, done(pool("d")), "1 and 2 are in use");
        lastPool(65_535);
        done(new Command.Batch(List.of(new Command.DeletePool("a"), pool("e"))));
        assertEquals(4, state.model().pool("e").orElseThrow().id(), "nobody has heard yet that 1 is free");
    }

    @Test
    void idsAreScarceFromEightyPercentUntilTheyAreReused() {
        state = TestStates.before(Feature.ID_REUSE);
        lastPool(52_427);
        assertEquals(Set.of(), ObjectIds.nearlyExhausted(state));
        lastPool(52_428);
        assertEquals(Set.of(ObjectKind.POOL), ObjectIds.nearlyExhausted(state));
        done(new Command.SetFeatureLevel(Feature.ID_REUSE.level()));
        assertEquals(Set.of(), ObjectIds.nearlyExhausted(state), "from now on they are given again");
    }
}
