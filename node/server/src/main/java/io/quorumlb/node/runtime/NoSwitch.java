package io.quorumlb.node.runtime;

import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.Datapath;
import io.quorumlb.ovs.install.DatapathException;
import java.util.List;
import java.util.SortedSet;

/** The switch of a witness. Its core makes no call; a request from a peer fails with the reason. */
final class NoSwitch implements Datapath, ConnectionTable {
    static DatapathException absent() {
        return new DatapathException(DatapathException.Outcome.UNREACHABLE, "a witness has no switch");
    }

    @Override
    public SwitchSnapshot readBack() throws DatapathException {
        throw absent();
    }

    @Override
    public SwitchSnapshot readBack(SortedSet<Integer> pools) throws DatapathException {
        throw absent();
    }

    @Override
    public void install(FlowDelta delta) throws DatapathException {
        throw absent();
    }

    @Override
    public Fingerprint fingerprint(MacAddress source, MacAddress destination) throws DatapathException {
        throw absent();
    }

    @Override
    public void writeLease(LeaseUpdate update) throws DatapathException {
        throw absent();
    }

    @Override
    public void packetOut(int port, byte[] frame) throws DatapathException {
        throw absent();
    }

    @Override
    public int parts() throws DatapathException {
        throw absent();
    }

    @Override
    public List<StoredEntry> read(int part) throws DatapathException {
        throw absent();
    }

    @Override
    public List<StoredClient> clients(int pool) throws DatapathException {
        throw absent();
    }

    @Override
    public void receive(long tag, CopyKind kind, List<ConnectionEntry> entries) throws DatapathException {
        throw absent();
    }

    @Override
    public void send(Replication replication, CopyKind kind, List<ConnectionEntry> entries) throws DatapathException {
        throw absent();
    }

    @Override
    public void delete(List<ConnectionEntry> entries) throws DatapathException {
        throw absent();
    }

    @Override
    public ConnectionTable connections() {
        return this;
    }

    @Override
    public boolean connected() {
        return false;
    }

    @Override
    public long flowModsSent() {
        return 0;
    }

    @Override
    public void close() {}
}
