package io.quorumlb.ovs.pipeline.affinity;

import static io.quorumlb.ovs.pipeline.affinity.ClientEntries.RECORDED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.BOTH_WAYS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.INTERCEPT;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.LABEL;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.LEARNING;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MEMBER;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.PREVIOUS;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.connection.ClientAffinity;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.pipeline.affinity.Priorities.ClientCopyPriority;
import io.quorumlb.ovs.pipeline.affinity.Priorities.ClientLeasePriority;
import io.quorumlb.ovs.pipeline.affinity.Priorities.ClientRecordPriority;
import io.quorumlb.ovs.pipeline.affinity.Priorities.ClientRefreshPriority;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.ClientChoicePriority;
import io.quorumlb.ovs.pipeline.priority.ReceiveCopyPriority;
import io.quorumlb.ovs.pipeline.priority.RoutePriority;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tables 105 to 110: client affinity. Once a packet's slot is known, they replace the slot's owner with the client's
 * recorded member where the pool allows it, record the result as a {@linkplain ClientEntries client entry}, and copy a
 * new or changed entry to the peers. A {@link ClientLease} lets packets skip all that. All of them are
 * subroutines.
 */
public final class AffinityFlows {
    /** Leaves most of the copy meter's rate to connections, even in a flood of new sources. */
    public static final Meter METER = new Meter(0x5162, 10_000, 2_000);

    /** The packet has passed these tables, or a lease lets it skip them. */
    static final long DONE = 1 << 21;

    /** The packet has looked for a lease. */
    private static final long CHECKED = 1 << 15;

    /** The entry holds the chosen member. */
    private static final long STORED = 1 << 22;

    /** The nodes must agree on the entry before the client's next connection, so a SYN is copied even without a change. */
    private static final long URGENT = 1 << 23;

    /** The client's shard, after the lookup. */
    private static final Field SHARD = ClientEntries.POOL;

    private static final Action[] RECORD = {
        new Action.Multipath(Action.PacketFields.NW_SRC, ClientEntries.SHARD_BASIS, ClientEntries.SHARDS - 1, SHARD),
        call(PipelineTable.CLIENT_RECORD)
    };

    private final FlowList flows;
    private final long cookie;

    private AffinityFlows(FlowList flows, int poolId) {
        this.flows = flows;
        cookie = Cookie.of(Cookie.Kind.AFFINITY, poolId, 0);
    }

    /** Adds the flows that all pools share, if any pool has client affinity. */
    public static void addShared(SwitchIntent intent, Replication replication, FlowList flows) {
        if (intent.pools().stream().anyMatch(pool -> pool.affinity().isPresent())) {
            new AffinityFlows(flows, 0).addShared(replication);
        }
    }

    /** Adds the flows of a pool, if it has client affinity. */
    public static void addPool(SwitchIntent intent, ServedPool pool, List<ServedListener> listeners, FlowList flows) {
        pool.affinity().ifPresent(affinity -> {
            var table = new AffinityFlows(flows, pool.id());
            ClientLease.of(intent, pool, listeners).ifPresent(table::addLease);
            table.addLookup(pool);
            table.addChoice(pool, affinity);
            table.addLearning(intent, pool, affinity);
            listeners.stream()
                    .map(listener -> listener.vip().family())
                    .distinct()
                    .forEach(family -> table.addRecord(pool.id(), family, affinity));
        });
    }

    /**
     * Returns the actions that restart the timeout of the client's entry in a slot set's pool, if it has one. Source NAT
     * needs them, because the packets of a known connection skip the slot lookup.
     */
    public static List<Action> refresh(SwitchIntent intent, int set) {
        int poolId = SlotSets.poolOf(set);
        if (intent.pool(poolId).flatMap(ServedPool::affinity).isEmpty()) {
            return List.of();
        }
        return List.of(new Action.Clone(List.of(
                call(PipelineTable.CLIENT_LEASE),
                new Action.SetField(ClientEntries.POOL, poolId),
                call(PipelineTable.CLIENT_REFRESH))));
    }

    private void addShared(Replication replication) {
        flows.addTables(Feature.AFFINITY);
        add(ClientChoicePriority.OTHER, Match.of(), new Action.SetField(RECORDED, 0));
        add(ClientRecordPriority.NO_MEMBER, Match.of().with(MEMBER, 0));
        add(ClientRecordPriority.LEASED, FLAGS.on(ClientLease.LEASED).match().with(RECORDED, 0));
        add(ClientRecordPriority.OTHER, Match.of());
        add(ClientLeasePriority.OTHER, Match.of());
        add(ClientRefreshPriority.LEASED, FLAGS.on(ClientLease.LEASED).match());
        Action[] find = {
            new Action.SetField(RECORDED, 0), call(PipelineTable.CLIENTS), new Action.Move(RECORDED, MEMBER)
        };
        add(ClientRefreshPriority.OTHER, Match.of(), join(find, RECORD));

        // An older UDP flow is on the recorded member, so the previous owner would only split a new client's flows.
        Action notLearning = FLAGS.off(LEARNING).set();
        Match stored = FLAGS.on(STORED).match();
        add(ClientCopyPriority.STORED, stored, notLearning);
        add(ClientCopyPriority.OTHER, Match.of());
        // A node that lacks entries must not replace those of its peers.
        if (!replication.filling()) {
            add(ClientCopyPriority.CHANGED, stored.with(RECORDED, 0), copy(), notLearning);
        }
        for (IpFamily family : IpFamily.values()) {
            if (!replication.filling()) {
                add(ClientCopyPriority.URGENT_SYN, FLAGS.on(STORED | URGENT).in(TcpFlags.syn(family)), copy());
            }
            Action[] pool = {new Action.Move(LABEL, ConnectionEntry.POOL_OFFSET, Field.REG0, 0, Short.SIZE)};
            add(
                    ReceiveCopyPriority.CLIENT,
                    ConnectionState.is(CopyKind.CLIENT).in(Headers.ip(family)),
                    join(pool, RECORD));
        }
    }

    private static Action copy() {
        return new Action.Clone(List.of(
                new Action.ToMeter(METER.id()),
                Action.SetField.wide(LABEL, 0, 0),
                new Action.Move(Field.REG0, 0, LABEL, ConnectionEntry.POOL_OFFSET, Short.SIZE),
                ConnectionState.is(CopyKind.CLIENT).set(),
                call(PipelineTable.SEND_COPY)));
    }

    /** A lease covers the pool's own slot set, and not its fail-open table. */
    private void addLease(ClientLease lease) {
        Match slots = Match.of().with(Field.REG0, lease.pool());
        add(ClientLeasePriority.POOL, slots, lease.findLease());
        add(
                RoutePriority.AFFINITY_LEASE,
                FLAGS.on(INTERCEPT).off(CHECKED).in(slots),
                join(new Action[] {call(PipelineTable.CLIENT_LEASE)}, lease.findLookup(), new Action[] {
                    FLAGS.on(CHECKED).set(), call(PipelineTable.ROUTE)
                }));
    }

    private void addLookup(ServedPool pool) {
        Action[] choose = {
            (inHandover(pool) ? FLAGS.on(URGENT) : FLAGS.off(URGENT)).set(), call(PipelineTable.CLIENT_CHOICE)
        };
        Action[] finish = {
            call(PipelineTable.CLIENT_COPY),
            new Action.SetField(RECORDED, 0),
            new Action.SetField(SHARD, 0),
            FLAGS.on(DONE).off(STORED | URGENT).set(),
            call(PipelineTable.ROUTE)
        };
        add(
                RoutePriority.AFFINITY,
                FLAGS.on(INTERCEPT).off(DONE).in(SlotSets.ofPool(pool.id())),
                join(lookUp(pool.id()), choose, RECORD, finish));
    }

    private static Action[] lookUp(int poolId) {
        return new Action[] {
            new Action.SetField(ClientEntries.POOL, poolId),
            new Action.SetField(RECORDED, 0),
            call(PipelineTable.CLIENTS)
        };
    }

    /** Leaves {@link ClientEntries#RECORDED} at 0 if the entry is new or changes. */
    private void addChoice(ServedPool pool, ClientAffinity affinity) {
        pool.members()
                .forEach(member -> add(
                        ClientChoicePriority.UNCHANGED, recorded(member.id()).with(MEMBER, member.id())));
        if (pool.forwarding() == Forwarding.SOURCE_NAT) {
            addKept(affinity, ClientChoicePriority.KEPT, cookie);
        } else if (inHandover(pool)) {
            // Outside the connection table, only the slot's owner can have a connection.
            Match untracked =
                    FLAGS.off(BOTH_WAYS).in(SlotSets.ofPool(pool.id())).with(PREVIOUS, 0);
            add(ClientChoicePriority.UNTRACKED_SLOT, untracked, new Action.SetField(RECORDED, 0));
            addKept(affinity, ClientChoicePriority.OLDER, Cookie.of(Cookie.Kind.HANDOVER, pool.id(), 0));
        }
    }

    /** A deleted member loses its clients but keeps its UDP flows, so learning goes on in the slots that it has left. */
    private void addLearning(SwitchIntent intent, ServedPool pool, ClientAffinity affinity) {
        boolean copies = intent.replication().filter(Replication::filling).isEmpty();
        pool.slotTracking().flatMap(PoolTracking::previousOwners).stream()
                .flatMap(previous -> previous.slotsByMember().keySet().stream())
                .filter(member -> !affinity.members().contains(member))
                .map(member -> FLAGS.on(STORED).match().with(PREVIOUS, member))
                .forEach(stored -> {
                    add(ClientCopyPriority.STORED_IN_VACATED_SLOT, stored);
                    if (copies) {
                        add(ClientCopyPriority.CHANGED_IN_VACATED_SLOT, stored.with(RECORDED, 0), copy());
                    }
                });
    }

    private static boolean inHandover(ServedPool pool) {
        return pool.tracking().epoch() != 0;
    }

    private void addKept(ClientAffinity affinity, Priority priority, long counter) {
        affinity.members()
                .forEach(member -> flows.add(
                        priority,
                        recorded(member),
                        counter,
                        Instruction.ApplyActions.of(
                                new Action.SetField(MEMBER, member),
                                FLAGS.on(URGENT).set())));
    }

    private static Match recorded(int member) {
        return Match.of().with(RECORDED, member);
    }

    private void addRecord(int poolId, IpFamily family, ClientAffinity affinity) {
        Match clients = SlotSets.ofPool(poolId)
                .with(Field.ETH_TYPE, family == IpFamily.IPV4 ? Headers.ETH_TYPE_IPV4 : Headers.ETH_TYPE_IPV6);
        for (int shard = 0; shard < ClientEntries.SHARDS; shard++) {
            add(
                    ClientRecordPriority.LEARN,
                    clients.with(SHARD, shard),
                    ClientEntries.learn(poolId, shard, family, affinity, STORED));
        }
    }

    private void add(Priority priority, Match match, Action... actions) {
        flows.add(priority, match, cookie, Instruction.ApplyActions.of(actions));
    }

    private static Action[] join(Action[]... parts) {
        return Stream.of(parts).flatMap(Stream::of).toArray(Action[]::new);
    }
}
