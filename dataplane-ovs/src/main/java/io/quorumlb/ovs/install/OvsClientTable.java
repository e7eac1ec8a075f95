package io.quorumlb.ovs.install;

import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.openflow.FlowFilter;
import io.quorumlb.ovs.openflow.OpenFlowConnection;
import io.quorumlb.ovs.openflow.OpenFlowException;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.pipeline.affinity.ClientEntries;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;

/** The table of client entries of an Open vSwitch bridge. */
final class OvsClientTable implements ClientTable {
    /** A change of the pipeline waits for one batch at most. */
    private static final int BATCH_SIZE = 1024;

    /** A change of flows. */
    @FunctionalInterface
    interface Change {
        void apply(OpenFlowConnection open) throws OpenFlowException;
    }

    /** Makes changes on the datapath's OpenFlow connection. */
    @FunctionalInterface
    interface Changes {
        void execute(Change change) throws DatapathException;
    }

    /** Dumps flows on the datapath's OpenFlow connection. */
    @FunctionalInterface
    interface Dumps {
        List<InstalledFlow> flows(FlowFilter filter) throws DatapathException;
    }

    private final Changes changes;
    private final Dumps dumps;
    private volatile Consumer<SortedSet<Integer>> onChange = _ -> {};

    OvsClientTable(Changes changes, Dumps dumps) {
        this.changes = change -> ShieldedCall.run(() -> {
            changes.execute(change);
            return change;
        });
        this.dumps = filter -> ShieldedCall.run(() -> dumps.flows(filter));
    }

    @Override
    public List<StoredClient> list(int pool, int shard) throws DatapathException {
        return list(ClientEntries.cookie(pool, shard), -1L);
    }

    /** Returns the entries of all shards in one dump. */
    List<StoredClient> list(int pool) throws DatapathException {
        return list(ClientEntries.cookie(pool, 0), ClientEntries.POOL_MASK);
    }

    private List<StoredClient> list(long cookie, long mask) throws DatapathException {
        return dumps.flows(new FlowFilter(FlowKey.CLIENT_TABLE, cookie, mask)).stream()
                .flatMap(flow -> ClientEntries.read(flow).stream())
                .toList();
    }

    @Override
    public void add(List<Flow> flows) throws DatapathException {
        for (int first = 0; first < flows.size(); first += BATCH_SIZE) {
            List<Flow> batch = flows.subList(first, Math.min(flows.size(), first + BATCH_SIZE));
            changes.execute(open -> open.add(batch));
        }
    }

    @Override
    public void delete(long cookie) throws DatapathException {
        changes.execute(open -> open.delete(FlowKey.CLIENT_TABLE, cookie));
    }

    @Override
    public void send(Replication replication, List<ConnectionEntry> entries) throws DatapathException {
        List<PacketInResponse> frames = entries.stream()
                .flatMap(entry -> OvsConnectionTable.frames(replication, CopyKind.CLIENT, entry))
                .toList();
        changes.execute(open -> open.execute(frames));
    }

    @Override
    public void onChange(Consumer<SortedSet<Integer>> action) {
        onChange = action;
    }

    /** Announces a change of these pools. The caller must not hold the connection. */
    void announce(SortedSet<Integer> pools) {
        if (!pools.isEmpty()) {
            onChange.accept(pools);
        }
    }
}
