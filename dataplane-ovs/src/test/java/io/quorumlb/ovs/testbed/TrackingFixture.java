package io.quorumlb.ovs.testbed;

import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.ovs.connection.ListenerHandover;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Intents with a replicated connection table for a {@link FlatNetwork}. */
public final class TrackingFixture {
    /** The cluster's tag. */
    public static final long TAG = 0x8123_4567_89ab_cdefL;

    private TrackingFixture() {}

    /** Returns the replication of one of three nodes. */
    public static Replication replication(int node) {
        List<Replication.Peer> peers = IntStream.rangeClosed(1, 3)
                .filter(other -> other != node)
                .mapToObj(other ->
                        new Replication.Peer(FlatFixture.PORT, FlatFixture.nodeMac(node), FlatFixture.nodeMac(other)))
                .toList();
        return new Replication(TAG, peers, peers, false);
    }

    /** Returns the intent of one of three nodes.  */
    public static SwitchIntent intent(int node, List<ServedListener> listeners, List<ServedPool> pools) {

        return FlatFixture.intent(node, listeners, pools).with(replication(node));
    }

    /** Returns the entries of all parts of a connection table. */
    public static List<StoredEntry> stored(ConnectionTable table) throws DatapathException {
        List<StoredEntry> entries = new ArrayList<>();
        for (int part = 0; part < table.parts(); part++) {
            entries.addAll(table.read(part));
        }
        return entries;
    }

    /** Returns a pool with other weights of its members, in their order, and another slot count. */
    public static ServedPool reweighted(ServedPool pool, int slots, int... weights) {
        List<TableMember> members = pool.table().definition().members();
        SlotTable table = SlotTable.build(PoolDefinition.of(
                HashAlgoVersion.V2,
                pool.id(),
                slots,
                IntStream.range(0, members.size())
                        .mapToObj(i -> members.get(i).withEffective(weights[i]))
                        .toList()));
        return TestIntents.pool(pool.id(), pool.generation() + 1, table.digest(), table, pool.members())
                .with(pool.forwarding());
    }

    /** Returns the last of a pool's states, in a handover that began at the first. */
    public static ServedPool handingOver(int epoch, ServedPool... history) {
        ServedPool first = history[0];
        int slots =
                Stream.of(history).mapToInt(pool -> pool.table().slots()).max().orElseThrow();
        SlotTable base = first.table().spread(slots);
        SortedMap<Integer, Integer> previousOwners = new TreeMap<>();
        for (ServedPool later : history) {
            SlotTable table = later.table().spread(slots);
            IntStream.range(0, slots)
                    .filter(slot -> table.owner(slot) != base.owner(slot))
                    .forEach(slot -> previousOwners.put(slot, base.owner(slot)));
        }
        return history[history.length - 1].with(new PoolTracking(
                epoch,
                Optional.of(SlotTable.readBack(base.definition(), previousOwners)),
                new TreeSet<>(),
                new TreeSet<>(),
                new TreeSet<>()));
    }

    /** Returns a pool in whose tracked slots a UDP flow without an entry counts as old. */
    public static ServedPool learning(ServedPool pool) {
        PoolTracking tracking = pool.tracking();
        SortedSet<Integer> slots = new TreeSet<>();
        IntStream.range(0, pool.hashedSlots())
                .filter(slot -> tracking.previousOwner(slot) != SlotTable.NO_OWNER)
                .forEach(slots::add);
        return pool.with(new PoolTracking(
                tracking.epoch(), tracking.previousOwners(), slots, tracking.lostTcp(), tracking.lostUdp()));
    }

    /** Returns a pool that has lost members, by their IDs. */
    public static ServedPool losing(ServedPool pool, List<Integer> tcp, List<Integer> udp) {
        PoolTracking tracking = pool.tracking();
        return pool.with(new PoolTracking(
                tracking.epoch(),
                tracking.previousOwners(),
                tracking.learning(),
                new TreeSet<>(tcp),
                new TreeSet<>(udp)));
    }

    /** Returns the handover of a listener that hashed the five-tuple in the first of the pools. */
    public static ListenerHandover movedFrom(Integer... pools) {
        return movedFrom(SlotFunction.MULTIPATH, pools);
    }

    /** The same, for a listener that has used another slot function. */
    public static ListenerHandover movedFrom(SlotFunction function, Integer... pools) {
        return new ListenerHandover(
                pools[0], false, HashFields.FIVE_TUPLE, function, new TreeSet<>(List.of(pools)), false);
    }
}
