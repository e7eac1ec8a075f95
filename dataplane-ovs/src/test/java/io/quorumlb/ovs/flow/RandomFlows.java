package io.quorumlb.ovs.flow;

import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/** Draws flows from few keys, cookies and instructions, so that they often replace each other and change pools. */
public final class RandomFlows {
    public static final long OWNER = 0x5155L << 48;
    public static final List<Integer> POOLS = List.of(0, 1, 2, 40);

    private RandomFlows() {}

    public static Flow next(Random random) {
        int set = POOLS.get(random.nextInt(POOLS.size()));
        int pool = random.nextInt(20) == 0 ? POOLS.get(random.nextInt(POOLS.size())) : set;
        int slot = random.nextInt(64);
        var key = new FlowKey(
                random.nextInt(4) == 0 ? 12 : SlotFlows.TABLE,
                random.nextInt(8) == 0 ? 50 : 100,
                Match.of()
                        .with(Field.REG0, random.nextInt(20) == 0 ? 0xffff_ffffL : set)
                        .with(Field.REG1, slot == 63 ? 0xffff_ffffL : slot));
        return new Flow(
                key,
                OWNER | (long) random.nextInt(2) << 40 | (long) pool << PoolFlows.COOKIE_SHIFT | slot,
                List.of(
                        Instruction.ApplyActions.of(new Action.SetField(Field.REG2, random.nextInt(3))),
                        new Instruction.GotoTable(13)),
                new Flow.Lifetime(0, random.nextInt(20) == 0 ? 60_000 : 0));
    }

    /** Returns the flows after a few or many additions, replacements and deletions. */
    public static SortedMap<FlowKey, Flow> changed(SortedMap<FlowKey, Flow> before, Random random) {
        SortedMap<FlowKey, Flow> after = new TreeMap<>(before);
        for (int left = 1 << random.nextInt(9); left > 0; left--) {
            Flow flow = next(random);
            after.compute(flow.key(), (_, _) -> random.nextInt(3) == 0 ? null : flow);
        }
        return after;
    }
}
