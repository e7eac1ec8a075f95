package io.quorumlb.simulated.ovs;

import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyFrame;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Ports;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.affinity.ClientEntries;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The connection table of a simulated switch, in the default zones. Copies pass the installed flows. */
final class SimulatedConnectionTable implements ConnectionTable {
    private static final List<Integer> ZONES = new ConntrackZones.Unconfigured().table(DatapathType.NETDEV);
    private static final MacAddress NO_ADDRESS = new MacAddress(0);

    /** Fails if the controller cannot reach the switch. */
    @FunctionalInterface
    interface Access {
        void require() throws DatapathException;
    }

    private final SimulatedSwitch model;
    private final Access access;

    SimulatedConnectionTable(SimulatedSwitch model, Access access) {
        this.model = model;
        this.access = access;
    }

    @Override
    public int parts() throws DatapathException {
        access.require();
        return ZONES.size();
    }

    @Override
    public List<StoredEntry> read(int part) throws DatapathException {
        access.require();
        return model.conntrack().entries(ZONES.get(part));
    }

    @Override
    public List<StoredClient> clients(int pool) throws DatapathException {
        access.require();
        return model.clientFlows(ClientEntries.cookie(pool, 0), ClientEntries.POOL_MASK).stream()
                .flatMap(flow -> ClientEntries.read(flow).stream())
                .toList();
    }

    @Override
    public void receive(long tag, CopyKind kind, List<ConnectionEntry> entries) throws DatapathException {
        access.require();
        for (ConnectionEntry entry : entries) {
            var _ = model.forward(
                    Packet.copy(Ports.controller(), NO_ADDRESS, NO_ADDRESS, new CopyFrame(tag, kind, entry)));
        }
        if (kind == CopyKind.CLIENT) {
            model.announceClients(
                    entries.stream().map(ConnectionEntry::pool).collect(Collectors.toCollection(TreeSet::new)));
        }
    }

    @Override
    public void send(Replication replication, CopyKind kind, List<ConnectionEntry> entries) throws DatapathException {
        access.require();
        for (ConnectionEntry entry : entries) {
            var copy = new CopyFrame(replication.tag(), kind, entry);
            for (Replication.Peer peer : replication.receivers()) {
                model.execute(Packet.copy(Ports.controller(), peer.local(), peer.remote(), copy), peer.output());
            }
        }
    }

    @Override
    public void delete(List<ConnectionEntry> entries) throws DatapathException {
        access.require();
        entries.forEach(entry -> model.conntrack().delete(ZONES.get(entry.part(ZONES.size())), entry));
    }
}
