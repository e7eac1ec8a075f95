package io.quorumlb.ovs.pipeline.slot;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SlotFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import io.quorumlb.ovs.pipeline.priority.SlotsPriority;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Table 11: maps slots to their owners. A pool has one slot set, and a second one over all enabled members if a
 * listener fails open. {@code reg0} holds the number of the set. A listener that rejects clients needs a single flow
 * instead of slots. All of these are installed in advance, so only the listeners' flows change when a pool becomes
 * empty.
 */
public final class SlotSets {
    /** The bit above the pool ID that selects the fail-open set. */
    private static final int FAIL_OPEN = 0x10000;

    /** The bit that selects the reject flow, which matches all slots. */
    private static final int REJECT = 0x20000;

    /** Enough for the longest ICMP error: an Ethernet header plus 1280 bytes minus the error's own headers. */
    private static final int QUOTED_BYTES = 1246;

    private SlotSets() {}

    /** Returns the number of a pool's fail-open set. */
    public static int failOpen(int poolId) {
        return FAIL_OPEN | poolId;
    }

    /** Returns the pool of a slot set. */
    public static int poolOf(int set) {
        return set & (FAIL_OPEN - 1);
    }

    /** Returns the table of one of a pool's slot sets; empty if the pool has no such set. */
    public static Optional<SlotTable> table(ServedPool pool, int set) {
        if (set == pool.id()) {
            return Optional.of(pool.table());
        }
        return set == failOpen(pool.id()) ? pool.failOpen() : Optional.empty();
    }

    /** Returns the set number that rejects the clients of a pool's listeners. */
    public static int reject(int poolId) {
        return REJECT | poolId;
    }

    /** Returns the next table for packets with this set number. Rejected packets need no slot. */
    public static PipelineTable nextTable(int set) {
        return (set & REJECT) == 0 ? PipelineTable.SLOT_FUNCTION : PipelineTable.SLOTS;
    }

    /** Returns the number of the slot set that a listener currently uses. */
    public static int activeSet(SwitchIntent intent, ServedListener listener) {
        Optional<ServedPool> empty = intent.pool(listener.poolId()).filter(pool -> pool.status() == PoolStatus.EMPTY);
        if (empty.isEmpty()) {
            return listener.poolId();
        }
        return switch (listener.whenEmpty()) {
            case EmptyPolicy.Drop _, EmptyPolicy.Withdraw _ -> listener.poolId();
            case EmptyPolicy.Reject _ -> reject(listener.poolId());
            case EmptyPolicy.FailOpen _ ->
                usesFailOpenSet(empty.get(), listener) ? failOpen(listener.poolId()) : listener.poolId();
            case EmptyPolicy.FallbackPool _ ->
                listener.fallback()
                        .filter(other -> intent.pool(other).isPresent())
                        .orElse(listener.poolId());
        };
    }

    /**
     * A UDP listener gets no handover when it fails open. While all members are drained, it therefore stays on the
     * pool's own set, which tracks their flows.
     */
    private static boolean usesFailOpenSet(ServedPool pool, ServedListener listener) {
        boolean onlyUdp = listener.traffic().transport().equals(Optional.of(Protocol.UDP));
        return pool.failOpen().filter(table -> !(onlyUdp && table.isEmpty())).isPresent();
    }

    /** Adds the flows that every switch has. */
    public static void addShared(FlowList flows) {
        flows.addTables(Feature.SLOT);
    }

    /** Adds the slot sets of a pool that its listeners can use. */
    public static void add(ServedPool pool, List<ServedListener> listeners, FlowList flows) {

        int failOpenSlots = pool.failOpen()
                .map(table -> Math.max(table.slots(), pool.hashedSlots()))
                .orElse(0);
        var slots = new SlotFlows.Builder(pool.hashedSlots() + failOpenSlots);
        addSlots(pool, Cookie.Kind.SLOT, pool.id(), pool.table(), slots);

        addFailClose(pool, pool.id(), flows);
        pool.failOpen().ifPresent(table -> {
            addSlots(pool, Cookie.Kind.FAIL_OPEN, failOpen(pool.id()), table, slots);
            addFailClose(pool, failOpen(pool.id()), flows);
        });
        flows.addSlots(pool.id(), slots.build());
        boolean rejects = listeners.stream()
                .anyMatch(listener ->
                        listener.poolId() == pool.id() && listener.whenEmpty() instanceof EmptyPolicy.Reject);
        if (rejects) {
            flows.add(
                    SlotsPriority.REJECT,
                    Match.of().with(Field.REG0, reject(pool.id())),
                    Cookie.of(Cookie.Kind.REJECT, pool.id(), 0),
                    rejection());
        }
    }

    /** Returns the instruction that has the controller reject a client. */
    public static Instruction rejection() {
        return ControllerLimit.REJECTIONS
                .bySource()
                .then(new Action.Controller(QUOTED_BYTES))
                .apply();
    }

    /** Matches the packets that use one of a pool's slot sets. */
    public static Match ofPool(int poolId) {
        return Match.of().with(Field.REG0, poolId, FAIL_OPEN - 1);
    }

    /** Matches the packets of all listeners that reject their clients. */
    public static Match rejecting() {
        return Match.of().with(Field.REG0, REJECT, REJECT);
    }

    private static void addSlots(ServedPool pool, Cookie.Kind kind, int set, SlotTable table, SlotFlows.Builder flows) {

        Map<Long, List<Instruction>> byVariant = new HashMap<>();
        int slots = Math.max(table.slots(), pool.hashedSlots());
        for (int slot = 0; slot < slots; slot++) {
            int owner = table.owner(slot % table.slots());
            int previous = previousOwner(pool, set, slot);
            boolean learning = isLearning(pool, set, slot);
            Long variant = (learning ? Long.MIN_VALUE : 0) | (long) previous << Integer.SIZE | owner;
            List<Instruction> ofSlot = byVariant.get(variant);
            if (ofSlot == null) {
                ofSlot = previous == SlotTable.NO_OWNER ? untracked(owner) : tracked(owner, previous, learning);
                byVariant.put(variant, ofSlot);
            }
            if (!ofSlot.isEmpty()) {
                boolean inTable = slot < table.slots() && owner != SlotTable.NO_OWNER;
                flows.add(set, slot, Cookie.of(inTable ? kind : Cookie.Kind.HANDOVER_SLOT, pool.id(), slot), ofSlot);
            }
        }
    }

    /** Returns a slot's previous owner in one of a pool's sets, or {@link SlotTable#NO_OWNER} if it is not tracked. */
    public static int previousOwner(ServedPool pool, int set, int slot) {
        if (pool.slotTracking().isEmpty()) {
            return SlotTable.NO_OWNER;
        }
        return set == pool.id()
                ? pool.tracking().previousOwner(slot)
                : pool.tracking().previousFailOpenOwner(slot);
    }

    /** Returns true if a slot learns its UDP flows. The fail-open set never does, because a failed member loses them. */
    public static boolean isLearning(ServedPool pool, int set, int slot) {
        return set == pool.id()
                && pool.slotTracking().isPresent()
                && pool.tracking().isLearning(slot);
    }

    /** Returns the key of the flow that drops packets of unowned slots. It exists for as long as its slot set. */
    public static FlowKey failCloseKey(int set) {
        return SlotsPriority.FAIL_CLOSE.key(Match.of().with(Field.REG0, set));
    }

    private static void addFailClose(ServedPool pool, int set, FlowList flows) {
        flows.add(new Flow(failCloseKey(set), Cookie.of(Cookie.Kind.FAIL_CLOSE, pool.id(), 0), List.of()));
    }

    private static List<Instruction> untracked(int owner) {
        return owner == SlotTable.NO_OWNER
                ? List.of()
                : List.of(
                        Instruction.ApplyActions.of(new Action.SetField(Field.REG2, owner)),
                        goTo(PipelineTable.MEMBER));
    }

    /** Returns the instructions of a slot whose packets need the connection table. */
    private static List<Instruction> tracked(int owner, int previousOwner, boolean learning) {
        List<Action> actions = new ArrayList<>(List.of(
                new Action.SetField(ConnectionState.MEMBER, owner),
                new Action.SetField(ConnectionState.PREVIOUS, previousOwner),
                // The datapath then needs a recirculation for each pair of members, not for each slot.
                new Action.SetField(Field.REG1, 0)));
        if (learning) {
            actions.add(ConnectionState.FLAGS.on(ConnectionState.LEARNING).set());
        }
        return List.of(new Instruction.ApplyActions(actions), goTo(PipelineTable.ROUTE));
    }
}
