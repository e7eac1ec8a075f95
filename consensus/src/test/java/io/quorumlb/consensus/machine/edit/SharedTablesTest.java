package io.quorumlb.consensus.machine.edit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.StoredResponse;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.AuditTrail;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.RequestCache;
import io.quorumlb.consensus.manifest.UndoPlan;
import io.quorumlb.consensus.manifest.UndoPlanner;
import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.revision.RevisionHistory;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.maglev.HashAlgoVersion;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One caller's writes leave room in the replicated tables for the others. */
@Tag("slow")
class SharedTablesTest {
    private static final Caller TENANT = new Caller("tina", Role.TENANT, "", LabelSelector.parse("team=a"));
    private static final Caller OPERATOR = new Caller("otto", Role.OPERATOR, "");
    private static final long START = Duration.ofDays(20_000).toMillis();

    private ClusterState state = TestStates.latest();
    private long now = START;
    private int requests;

    private static Labels labels(String value) {
        return new Labels(new TreeMap<>(Map.of("team", "a", "value", value)));
    }

    private static Command createPool(String name, int slots) {
        var monitor = TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofSeconds(1), 1, 1);
        return new Command.CreatePool(TestObjects.pool(0, name, HashAlgoVersion.V2, slots, monitor)
                .withMeta(ObjectMeta.NONE.withLabels(labels("0"))));
    }

    private static Command setLabels(String value) {
        return new Command.SetLabels(ObjectKind.POOL, "web", labels(value));
    }

    private Outcome write(Caller caller, Command command) {
        return write(caller, command, Optional.empty());
    }

    private Outcome write(Caller caller, Command command, Optional<StoredResponse> response) {
        var author = Optional.of(new AuditInfo(caller, "Apply", "", new NodeId("n1")));
        var origin = new Origin(
                new RequestId("r" + ++requests),
                "content",
                now,
                OptionalLong.empty(),
                OptionalLong.empty(),
                author,
                response);
        ApplyResult result = StateMachine.apply(state, new Command.Requested(origin, command));
        state = result.state();
        return result.outcome();
    }

    private void assertSurvivesASnapshot() {
        assertEquals(state, SnapshotCodec.fromWire(SnapshotCodec.toWire(state)));
    }

    @ParameterizedTest
    @CsvSource({"2, false", "3, true"})
    void repeatedWriteErasesNoRealChangeFromTheAuditTrail(int level, boolean kept) {
        state = TestStates.atLevel(level);
        write(OPERATOR, createPool("web", 256));
        write(TENANT, setLabels("1"));
        for (int i = 0; i < AuditTrail.COUNT_MAX; i++, now += 1_000) {
            write(TENANT, setLabels("1"));
        }
        AuditTrail audit = state.requests().audit();
        assertEquals(AuditTrail.COUNT_MAX, audit.records().size());
        assertEquals(kept, audit.record(1).isPresent() && audit.record(2).isPresent());
        assertEquals(kept, audit.record(4).isEmpty());
        assertEquals(5, audit.record(5).orElseThrow().sequence());
        assertSurvivesASnapshot();
    }

    @ParameterizedTest
    @CsvSource({"2, false", "3, true"})
    void revisionCanBeUndoneAfterAnotherCallerHasFilledTheHistory(int level, boolean possible) {
        state = TestStates.atLevel(level);
        write(OPERATOR, createPool("web", 256));
        write(OPERATOR, createPool("mistake", 256));
        for (int i = 1; i <= RevisionHistory.COUNT_MAX + 10; i++, now += 1_000) {
            write(TENANT, setLabels("" + i));
        }
        assertEquals(possible, UndoPlanner.of(state, 2) instanceof UndoPlan.Possible);
        assertInstanceOf(UndoPlan.Unknown.class, UndoPlanner.of(state, 3));
        assertSurvivesASnapshot();
    }

    @Test
    void callerThatHasUsedItsShareOfRequestIdsBlocksNoOther() {
        write(OPERATOR, createPool("web", 256));
        SortedMap<RequestId, RequestCache.CachedResult> held = new TreeMap<>();
        for (int i = 1; i < RequestCache.COUNT_MAX / 4; i++) {
            held.put(
                    new RequestId("old" + i),
                    new RequestCache.CachedResult("", new Outcome.Done(0, 1), Optional.empty(), TENANT.quotaKey()));
        }
        state = state.withRequests(
                new RequestCache(now, new TreeMap<>(Map.of(RequestCache.minute(now), held)), AuditTrail.none()));
        assertInstanceOf(Outcome.Done.class, write(TENANT, setLabels("0")));
        assertEquals(
                Outcome.Cause.TOO_MANY,
                assertInstanceOf(Outcome.Rejected.class, write(TENANT, setLabels("0")))
                        .cause());
        assertInstanceOf(Outcome.Done.class, write(OPERATOR, setLabels("0")));
        assertInstanceOf(
                Outcome.Done.class, write(new Caller("tom", Role.TENANT, "", TENANT.selector()), setLabels("0")));
        assertSurvivesASnapshot();
        now += Duration.ofMinutes(11).toMillis();
        assertInstanceOf(Outcome.Done.class, write(TENANT, setLabels("0")));
    }

    @Test
    void largeResponsesOfOneCallerLeaveRoomForOthers() {
        write(OPERATOR, createPool("web", 256));
        var response = Optional.of(new StoredResponse(new byte[StoredResponse.BYTES_MAX]));
        for (int i = 0; i < RequestCache.RESPONSE_BYTES_MAX / StoredResponse.BYTES_MAX; i++) {
            write(TENANT, setLabels("0"), response);
        }
        write(OPERATOR, setLabels("0"), response);
        assertEquals(
                response,
                state.requests()
                        .lookup(new RequestId("r" + requests))
                        .orElseThrow()
                        .response());
    }

    @Test
    void tenantCannotTakeTheLastSlots() {
        for (int i = 1; i < PoolEdits.SLOTS_MAX / 65_536; i++) {
            assertInstanceOf(Outcome.Done.class, write(TENANT, createPool("p" + i, 65_536)));
        }
        Outcome last = write(TENANT, createPool("web", 65_536));
        assertTrue(last.toString().contains("would use 524288 of the cluster's 524288 slots"), last::toString);
        assertInstanceOf(Outcome.Done.class, write(OPERATOR, createPool("web", 65_536)));
        assertInstanceOf(Outcome.Done.class, write(TENANT, setLabels("1")));
    }
}
