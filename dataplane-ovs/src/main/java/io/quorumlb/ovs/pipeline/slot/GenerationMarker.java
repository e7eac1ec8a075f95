package io.quorumlb.ovs.pipeline.slot;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.FlowSet;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.slot.Priorities.MarkerPriority;
import java.util.List;

/**
 * A flow that shows operators which generation the switch holds. {@code reg0} is the pool; the actions load the first 8
 * bytes of the digest into {@code reg1} and {@code reg2} and the generation number into {@code reg3}. No packet ever
 * matches it.
 */
public final class GenerationMarker {
    private static final long LOW_32 = 0xffff_ffffL;

    private GenerationMarker() {}

    /** Returns the flow that records a pool's generation and digest. */
    public static Flow flow(ServedPool pool) {
        long digest = pool.digest().prefix();
        return new Flow(
                key(pool.id()),
                Cookie.of(Cookie.Kind.MARKER, pool.id(), 0),
                List.of(Instruction.ApplyActions.of(
                        new Action.SetField(Field.REG1, digest >>> 32),
                        new Action.SetField(Field.REG2, digest & LOW_32),
                        loadNumber(pool.generation()))));
    }

    /** Returns true if the flows have the marker of a pool's generation. */
    public static boolean isInstalled(FlowSet flows, int poolId, long generation) {
        InstalledFlow marker = flows.pool(poolId).others().get(key(poolId));
        return marker != null
                && marker.flow().instructions().stream()
                        .anyMatch(instruction -> instruction instanceof Instruction.ApplyActions(var actions)
                                && actions.contains(loadNumber(generation)));
    }

    private static FlowKey key(int poolId) {
        return MarkerPriority.POOL.key(Match.of().with(Field.REG0, poolId));
    }

    private static Action loadNumber(long generation) {
        return new Action.SetField(Field.REG3, generation & LOW_32);
    }
}
