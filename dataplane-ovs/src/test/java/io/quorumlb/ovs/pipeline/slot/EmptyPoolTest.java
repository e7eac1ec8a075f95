package io.quorumlb.ovs.pipeline.slot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.pipeline.LabIntent;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.DualStackFixture.Role;
import io.quorumlb.ovs.testbed.EmptyPoolFixture;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The flows of a listener whose pool is empty. */
class EmptyPoolTest {
    /** Returns the set of slots that the listener's packets find. */
    private static long chosen(SwitchIntent intent, IpFamily family) {
        return Pipeline.flows(intent).stream()
                .filter(flow -> flow.key().table() == PipelineTable.LISTENER.id())
                .filter(flow -> Cookie.object(flow.cookie()) == EmptyPoolFixture.listener(family))
                .mapToLong(flow -> written(flow, Field.REG0))
                .findFirst()
                .orElseThrow();
    }

    private static long written(Flow flow, Field field) {
        return flow.instructions().stream()
                .flatMap(instruction -> instruction instanceof Instruction.ApplyActions(var actions)
                        ? actions.stream()
                        : List.<Action>of().stream())
                .filter(action -> action instanceof Action.SetField set && set.field() == field)
                .mapToLong(action -> action instanceof Action.SetField set ? set.value() : 0)
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void aListenerUsesTheSlotsThatItsPolicyNamesWhileItsPoolIsEmpty(IpFamily family) {
        int own = DualStackFixture.pool(family, Role.PORTS);
        for (EmptyPolicy policy :
                List.of(new EmptyPolicy.Drop(), new EmptyPolicy.Withdraw(), new EmptyPolicy.FailOpen())) {
            assertEquals(own, chosen(EmptyPoolFixture.serving(_ -> policy), family));
        }
        assertEquals(own, chosen(EmptyPoolFixture.serving(EmptyPoolFixture::fallback), family));
        assertEquals(own, chosen(EmptyPoolFixture.empty(_ -> new EmptyPolicy.Drop()), family));
        assertEquals(own, chosen(EmptyPoolFixture.empty(_ -> new EmptyPolicy.Withdraw()), family));
        assertEquals(0x10000 | own, chosen(EmptyPoolFixture.empty(_ -> new EmptyPolicy.FailOpen()), family));
        assertEquals(own, chosen(EmptyPoolFixture.serving(_ -> new EmptyPolicy.Reject()), family));
        assertEquals(0x20000 | own, chosen(EmptyPoolFixture.empty(_ -> new EmptyPolicy.Reject()), family));
        assertEquals(
                DualStackFixture.pool(family, Role.ALL_PORTS),
                chosen(EmptyPoolFixture.empty(EmptyPoolFixture::fallback), family));
    }

    /** The changed flow's target is already installed, so no packet is lost in between. */
    @Test
    void becomingEmptyChangesOnlyTheListenersFlow() {
        for (Function<IpFamily, EmptyPolicy> policy :
                List.<Function<IpFamily, EmptyPolicy>>of(_ -> new EmptyPolicy.FailOpen(), EmptyPoolFixture::fallback)) {
            var before = LabIntent.byKey(Pipeline.flows(EmptyPoolFixture.serving(policy)));
            FlowDelta delta = FlowDelta.between(before, Pipeline.flows(EmptyPoolFixture.empty(policy)));
            List<Integer> tables = delta.add().stream()
                    .map(flow -> flow.key().table())
                    .distinct()
                    .toList();
            assertEquals(List.of(PipelineTable.MARKER.id(), PipelineTable.LISTENER.id()), tables);
            assertEquals(2 * IpFamily.values().length, delta.add().size(), "a marker and a listener's row each");
            assertTrue(delta.delete().stream().allMatch(key -> key.table() == PipelineTable.SLOTS.id()));
            assertEquals(
                    DualStackFixture.SLOTS * IpFamily.values().length,
                    delta.delete().size());
            assertTrue(before.keySet()
                    .containsAll(delta.add().stream().map(Flow::key).toList()));
        }
    }

    @Test
    void rejectedPacketsPassTheMeterAndNoSlot() {
        List<Flow> rows = Pipeline.flows(EmptyPoolFixture.empty(_ -> new EmptyPolicy.Reject())).stream()
                .filter(flow -> Cookie.isKind(flow.cookie(), Cookie.Kind.REJECT))
                .toList();
        assertEquals(
                Stream.of(IpFamily.values())
                        .map(family -> DualStackFixture.pool(family, Role.PORTS))
                        .toList(),
                rows.stream().map(flow -> Cookie.pool(flow.cookie())).toList());
        for (Flow row : rows) {
            assertEquals(
                    List.of(Instruction.ApplyActions.of(
                            new Action.SetField(Field.REG13, 0x5155_40),
                            new Action.Resubmit(PipelineTable.CLIENT_LIMIT.id()),
                            new Action.ToMeter(
                                    ControllerLimit.REJECTIONS.total().id()),
                            new Action.Controller(1246))),
                    row.instructions());
            assertEquals(
                    List.of(new FlowCounterKey.Dropped(
                            DropCause.REJECTED, PipelineTable.SLOTS.id(), Cookie.pool(row.cookie()), 0)),
                    FlowCounterKey.of(row));
        }
    }

    @Test
    void rejectChangesOnlyTheFlowsOfThePoolsListeners() {
        var before = LabIntent.byKey(Pipeline.flows(EmptyPoolFixture.serving(_ -> new EmptyPolicy.Reject())));
        FlowDelta delta =
                FlowDelta.between(before, Pipeline.flows(EmptyPoolFixture.empty(_ -> new EmptyPolicy.Reject())));
        assertTrue(
                before.keySet().containsAll(delta.add().stream().map(Flow::key).toList()));
        assertTrue(delta.delete().stream().allMatch(key -> key.table() == PipelineTable.SLOTS.id()));
        assertTrue(delta.add().stream()
                .filter(flow -> flow.key().table() != PipelineTable.MARKER.id())
                .allMatch(flow -> Cookie.isKind(flow.cookie(), Cookie.Kind.LISTENER)
                        && flow.instructions().contains(new Instruction.GotoTable(PipelineTable.SLOTS.id()))));
    }

    @Test
    void policyFlowsExistOnlyIfAPolicyNeedsThem() {
        assertEquals(
                LabIntent.byKey(Pipeline.flows(DualStackFixture.intent())),
                LabIntent.byKey(Pipeline.flows(EmptyPoolFixture.serving(_ -> new EmptyPolicy.Withdraw()))));
    }

    @Test
    void aFallbackPoolThatIsNotServedIsNotUsed() {
        IpFamily family = IpFamily.IPV4;
        SwitchIntent intent = EmptyPoolFixture.empty(_ -> new EmptyPolicy.FallbackPool("99"));
        assertEquals(DualStackFixture.pool(family, Role.PORTS), chosen(intent, family));
    }

    @Test
    void aFallbackPoolHasItsGroupThoughItsOwnListenersNeedNone() {
        int everything = DualStackFixture.pool(IpFamily.IPV4, Role.EVERYTHING);
        SwitchIntent intent = EmptyPoolFixture.serving(_ -> new EmptyPolicy.FallbackPool(Integer.toString(everything)));
        int group = SlotFunctions.groupOf(everything);
        assertTrue(SlotFunctions.groups(intent.withSlotFunction(SlotFunction.DP_HASH))
                .containsKey(group));
        assertTrue(!SlotFunctions.groups(DualStackFixture.intent().withSlotFunction(SlotFunction.DP_HASH))
                .containsKey(group));
    }

    @Test
    void theSecondTableIsReadBackBesideTheFirst() {
        int pool = DualStackFixture.pool(IpFamily.IPV6, Role.PORTS);
        SlotTable full = DualStackFixture.table(IpFamily.IPV6, Role.PORTS);
        SwitchIntent intent = EmptyPoolFixture.empty(_ -> new EmptyPolicy.FailOpen());
        SortedMap<Integer, PoolDefinition> definitions = new TreeMap<>();
        definitions.put(pool, intent.pool(pool).orElseThrow().table().definition());
        definitions.put(SlotSets.failOpen(pool), full.definition());
        SortedMap<Integer, Digest> read = new TreeMap<>();
        ReadBack.slotTables(Pipeline.flows(intent), definitions).forEach((set, table) -> read.put(set, table.digest()));
        SortedMap<Integer, Digest> held = new TreeMap<>();
        held.put(pool, intent.pool(pool).orElseThrow().digest());
        held.put(SlotSets.failOpen(pool), full.digest());
        assertEquals(held, read);
    }
}
