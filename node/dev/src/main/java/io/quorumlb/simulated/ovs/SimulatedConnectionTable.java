package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.install.ConnectionTable;
import java.util.List;

/** The connection table of a simulated switch, which stores no entries. */
final class SimulatedConnectionTable implements ConnectionTable {
    @Override
    public int parts() {
        return 1;
    }

    @Override
    public List<StoredEntry> read(int part) {
        return List.of();
    }

    @Override
    public void receive(long tag, CopyKind kind, List<ConnectionEntry> entries) {}

    @Override
    public void send(Replication replication, CopyKind kind, List<ConnectionEntry> entries) {}

    @Override
    public void delete(List<ConnectionEntry> entries) {}
}
