package io.quorumlb.consensus.machine.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.consensus.wire.OriginCodec;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.maglev.SlotFunction;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Audit records are committed together with their writes. */
class AuditTrailTest {
    private static final AuditInfo ANNA = new AuditInfo(
            new Caller("anna", Role.OPERATOR, "10.40.0.9:51000"), "SetSlotFunction", "", new NodeId("n2"));
    private static final Command COMMAND = new Command.SetSlotFunction(SlotFunction.MULTIPATH);

    private ClusterState state = TestStates.latest();

    private static Origin origin(String id, long millis) {
        return new Origin(
                new RequestId(id),
                OriginCodec.content(COMMAND),
                millis,
                OptionalLong.empty(),
                OptionalLong.empty(),
                Optional.empty());
    }

    private List<WriteRecord> records() {
        return state.requests().audit().records();
    }

    private void apply(Origin origin) {
        ApplyResult applied = StateMachine.apply(state, new Command.Requested(origin, COMMAND));
        assertInstanceOf(Outcome.Done.class, applied.outcome());
        state = applied.state();
    }

    @Test
    void retriedWriteLeavesOneRecord() {
        apply(origin("a", 1_000).withAuthor(Optional.of(ANNA)));
        apply(origin("a", 2_000).withAuthor(Optional.of(ANNA)));
        assertEquals(List.of(new WriteRecord(1, 1_000, ANNA, new RequestId("a"), 0, true)), records());
    }

    @Test
    void rejectedWriteLeavesNoRecord() {
        var refused =
                new Command.Requested(origin("a", 1_000).withAuthor(Optional.of(ANNA)), new Command.DeletePool("nil"));
        assertInstanceOf(
                Outcome.Rejected.class, StateMachine.apply(state, refused).outcome());
        assertEquals(state, StateMachine.apply(state, refused).state());
    }

    @Test
    void writeWithoutAnAuthorLeavesNoRecord() {
        apply(origin("a", 1_000));
        assertEquals(List.of(), records());
    }

    @Test
    void theLastTenThousandAreKeptLongerThanTheirIds() {
        long minute = 60_000;
        for (int i = 1; i <= AuditTrail.COUNT_MAX + 3; i++) {
            apply(origin("r" + i, i * minute).withAuthor(Optional.of(ANNA)));
        }
        assertEquals(AuditTrail.COUNT_MAX, records().size());
        assertEquals(4, records().getFirst().sequence());
        assertEquals(AuditTrail.COUNT_MAX + 3, records().getLast().sequence());
        assertTrue(SnapshotCodec.toWire(state).getSerializedSize() < 2 << 20);
        assertEquals(state, SnapshotCodec.fromWire(SnapshotCodec.toWire(state)));
        apply(origin("next", 1).withAuthor(Optional.of(ANNA)));
        assertEquals(AuditTrail.COUNT_MAX + 4, records().getLast().sequence());
    }

    @Test
    void theAuthorTravelsInTheEntry() {
        var write = new Command.Requested(origin("a", 1_000).withAuthor(Optional.of(ANNA)), COMMAND);
        assertEquals(write, EntryCodec.fromWire(EntryCodec.toWire(write)));
    }

    @Test
    void recordSizeIsBoundedForAnyRequest() {
        AuditInfo loud = new AuditInfo(ANNA.caller(), "M".repeat(10_000), "x\u001b[2J\n".repeat(10_000), ANNA.node());
        assertEquals(64, loud.method().length());
        assertEquals(200, loud.object().length());
        assertTrue(loud.object().startsWith("x?[2J?x?"), loud.object());
        apply(origin("a", 1_000).withAuthor(Optional.of(loud)));
        assertEquals(state, SnapshotCodec.fromWire(SnapshotCodec.toWire(state)));
    }
}
