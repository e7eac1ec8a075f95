package io.quorumlb.consensus.machine.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.AuditChange;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.StoredResponse;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.feature.Feature;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Responses and audit details travel in entries and snapshots, from feature level 2 on and within a bound. */
class StoredResponseTest {
    private static Command write(String id, int bytes) {
        var author = new AuditInfo(
                new Caller("anna", Role.ADMIN, "10.40.0.9"),
                "SetNodeMaintenance",
                "n3",
                new NodeId("n1"),
                List.of(new AuditChange("node n3", "maintenance", "off", "on")));
        var origin = new Origin(
                new RequestId(id),
                "digest",
                1_000,
                OptionalLong.empty(),
                OptionalLong.empty(),
                Optional.of(author),
                Optional.of(new StoredResponse(new byte[bytes])));
        return new Command.Requested(origin, new Command.Batch(List.of()));
    }

    @Test
    void anEntryCarriesThemAndNeedsLevelTwo() {
        for (Command write : List.of(write("empty", 0), write("some", 9))) {
            assertEquals(write, EntryCodec.fromWire(EntryCodec.toWire(write)));
            assertEquals(OptionalInt.of(2), FeatureLevels.unmetLevel(write, 1));
        }
    }

    @Test
    void writeBeyondTheCallersShareKeepsOnlyItsOutcome() {
        ClusterState state = TestStates.latest();
        int fitting = RequestCache.RESPONSE_BYTES_MAX / StoredResponse.BYTES_MAX;
        for (int i = 1; i <= fitting; i++) {
            state = StateMachine.apply(state, write("r" + i, StoredResponse.BYTES_MAX))
                    .state();
        }
        RequestCache cache = state.requests();
        assertTrue(cache.lookup(new RequestId("r1")).orElseThrow().response().isPresent());
        assertTrue(cache.lookup(new RequestId("r" + fitting))
                .orElseThrow()
                .response()
                .isEmpty());
        assertEquals(state, SnapshotCodec.fromWire(SnapshotCodec.toWire(state)));
    }

    @Test
    void oneCallerMayFillTheBoundWithoutFairShares() {
        ClusterState state = TestStates.before(Feature.FAIR_SHARES);
        int fitting = RequestCache.RESPONSE_BYTES_MAX / StoredResponse.BYTES_MAX;
        for (int i = 1; i <= fitting + 1; i++) {
            state = StateMachine.apply(state, write("r" + i, StoredResponse.BYTES_MAX))
                    .state();
        }
        assertTrue(state.requests()
                .lookup(new RequestId("r" + fitting))
                .orElseThrow()
                .response()
                .isPresent());
        assertTrue(state.requests()
                .lookup(new RequestId("r" + (fitting + 1)))
                .orElseThrow()
                .response()
                .isEmpty());
        assertEquals(state, SnapshotCodec.fromWire(SnapshotCodec.toWire(state)));
    }
}
