package io.quorumlb.ovs.pipeline.affinity;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FLAGS;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.affinity.Priorities.ClientsPriority;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The flows in table 106 with which the controller takes over the recording of a source NAT pool's clients. While the
 * lease flow exists, the switch learns no client, and looks clients up only in the slots that have a lookup flow. A new
 * client then needs no datapath flow of its own.
 *
 * <p>The lease expires unless the controller renews it, and matches only the slot table that it was made for. Without it,
 * the switch looks up and learns every client.
 *
 * @param tag differs after every change that can separate a client from its slot's owner
 * @param slots the number of slots
 */
public record ClientLease(int pool, int tag, SlotFunction function, int slots) {
    /** The time for which a lease lasts. */
    public static final int SECONDS = 3;

    /** The time for which a lookup flow lasts. */
    public static final int LOOKUP_SECONDS = 120;

    /** In the flags: the controller records the clients. */
    static final long LEASED = 1 << 14;

    /** Beside the pool ID in {@link ClientEntries#POOL}, so that no client entry matches. */
    private static final int LEASE_QUERY = 1 << 16;

    private static final int SLOT_QUERY = 2 << 16;

    /** Takes the place of the shard in the cookie. */
    private static final int NO_SHARD = 0xff;

    /**
     * Returns the lease for a pool's current state; empty if it can have none.
     *
     * @param listeners the listeners that reach the pool
     */
    public static Optional<ClientLease> of(SwitchIntent intent, ServedPool pool, List<ServedListener> listeners) {
        List<SlotFunction> functions =
                listeners.stream().map(intent::slotFunctionOf).distinct().toList();
        if (pool.forwarding() != Forwarding.SOURCE_NAT
                || functions.size() != 1
                || listeners.stream().anyMatch(listener -> listener.hash() != HashFields.SOURCE_ADDRESS)) {
            return Optional.empty();
        }
        SlotFunction function = functions.getFirst();
        return pool.affinity().map(affinity -> {
            int tag = Objects.hash(
                    pool.generation(),
                    pool.digest().prefix(),
                    pool.status().name(),
                    function.name(),
                    affinity.timeout().toSeconds(),
                    List.copyOf(affinity.members()));
            return new ClientLease(pool.id(), tag, function, pool.table().slots());
        });
    }

    /** Returns the IDs of the pools whose leases stop matching with a change of the flows. */
    public static SortedSet<Integer> endedBy(FlowDelta delta) {
        return Stream.concat(delta.add().stream().map(Flow::key), delta.delete().stream())
                .filter(key -> key.table() == PipelineTable.CLIENT_LEASE.id())
                .flatMap(key -> key.match().term(Field.REG0).stream())
                .map(term -> (int) term.value())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the cookie of a pool's lease and lookup flows. */
    public static long cookie(int pool) {
        return ClientEntries.cookie(pool, NO_SHARD);
    }

    /** Returns a client's slot. */
    public int slot(IpAddress client) {
        return ClientEntries.hash(function, client, pool, slots);
    }

    /** Returns the flow that grants or renews the lease. */
    public Flow flow() {
        return flow(
                query(LEASE_QUERY).with(ClientEntries.RECORDED, Integer.toUnsignedLong(tag)),
                FLAGS.on(LEASED | AffinityFlows.DONE).set(),
                SECONDS);
    }

    /** Returns the flow that makes the switch look up the clients of a slot during the lease. */
    public Flow lookupFlow(int slot) {
        return flow(
                query(SLOT_QUERY).with(Field.REG1, slot),
                FLAGS.off(AffinityFlows.DONE).set(),
                LOOKUP_SECONDS);
    }

    /** Returns the actions that apply the lease flow, if it exists. */
    Action[] findLease() {
        return new Action[] {
            new Action.SetField(ClientEntries.POOL, LEASE_QUERY | pool),
            new Action.SetField(ClientEntries.RECORDED, Integer.toUnsignedLong(tag)),
            call(PipelineTable.CLIENTS),
            new Action.SetField(ClientEntries.RECORDED, 0)
        };
    }

    /** Returns the actions that apply the lookup flow of the packet's slot, if it exists. */
    Action[] findLookup() {
        return new Action[] {
            new Action.SetField(ClientEntries.POOL, SLOT_QUERY | pool),
            call(PipelineTable.CLIENTS),
            new Action.SetField(ClientEntries.POOL, 0)
        };
    }

    private Match query(int kind) {
        return Match.of().with(ClientEntries.POOL, kind | pool);
    }

    private Flow flow(Match match, Action action, int seconds) {
        return new Flow(
                ClientsPriority.LIFETIME.plus(seconds).key(match),
                cookie(pool),
                List.of(Instruction.ApplyActions.of(action)),
                new Flow.Lifetime(0, seconds));
    }
}
