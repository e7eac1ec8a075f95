package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.pipeline.admission.ConnectionRateFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Changes to the pools of {@link DualStackFixture} while connections are open. */
public final class PoolChanges {
    private PoolChanges() {}

    /** Returns the site with another state of one of its pools. */
    static SwitchIntent site(SlotFunction function, ServedPool pool, UnaryOperator<ServedListener> listeners) {
        SwitchIntent site = DualStackFixture.intent();
        return new SwitchIntent(
                site.uplink(),
                site.nextHops(),
                site.segments(),
                site.listeners().stream().map(listeners).toList(),
                site.pools().stream()
                        .map(other -> other.id() == pool.id() ? pool : other)
                        .toList(),
                site.routers(),
                function,
                site.datapath());
    }

    public static void install(OvsDatapath node, SwitchIntent intent) throws Exception {
        node.install(missing(node, intent));
        assertTrue(missing(node, intent).isEmpty());
    }

    private static FlowDelta missing(OvsDatapath node, SwitchIntent intent) throws Exception {
        SwitchSnapshot held = node.readBack();
        return FlowDelta.between(held.ownFlows(), Pipeline.flows(intent))
                .withGroups(held.groups(), SlotFunctions.groups(intent))
                .withMeters(held.meters(), ConnectionRateFlows.meters(intent));
    }

    /** Returns the site while the first member of each pool is drained. */
    public static SwitchIntent draining(SwitchIntent site) {
        return site.with(
                        site.listeners(),
                        site.pools().stream()
                                .map(pool -> TrackingFixture.handingOver(1, pool, drained(pool)))
                                .toList())
                .with(new Replication(TrackingFixture.TAG, List.of(), List.of(), false));
    }

    /** Returns the pool without its first member. */
    public static ServedPool drained(ServedPool pool) {
        List<TableMember> members = new ArrayList<>(pool.table().definition().members());
        members.set(0, members.getFirst().withEffective(0));
        var definition = pool.table().definition();
        SlotTable table = SlotTable.build(
                PoolDefinition.of(definition.version(), definition.poolId(), definition.slots(), members));
        return TestIntents.pool(pool.id(), pool.generation() + 1, table.digest(), table, pool.members())
                .with(pool.forwarding());
    }
}
