package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.install.ClientTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.affinity.ClientEntries;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;

/** The client entries of a simulated switch, as one controller uses them. */
final class SimulatedClientTable implements ClientTable {
    private final SimulatedSwitch model;
    private final SimulatedConnectionTable.Access access;
    private Consumer<SortedSet<Integer>> onChange = _ -> {};

    SimulatedClientTable(SimulatedSwitch model, SimulatedConnectionTable.Access access) {
        this.model = model;
        this.access = access;
    }

    @Override
    public List<StoredClient> list(int pool, int shard) throws DatapathException {
        access.require();
        return model.clientFlows(ClientEntries.cookie(pool, shard), -1).stream()
                .flatMap(flow -> ClientEntries.read(flow).stream())
                .toList();
    }

    @Override
    public void add(List<Flow> flows) throws DatapathException {
        for (Flow flow : flows) {
            access.require();
            model.learnedFlows().add(flow);
        }
    }

    @Override
    public void delete(long cookie) throws DatapathException {
        access.require();
        model.learnedFlows().delete(Set.of(cookie));
    }

    @Override
    public void send(Replication replication, List<ConnectionEntry> entries) throws DatapathException {
        new SimulatedConnectionTable(model, access).send(replication, CopyKind.CLIENT, entries);
    }

    @Override
    public void onChange(Consumer<SortedSet<Integer>> action) {
        onChange = action;
    }

    /** Announces a change of these pools. */
    void announce(SortedSet<Integer> pools) {
        if (!pools.isEmpty()) {
            onChange.accept(pools);
        }
    }
}
