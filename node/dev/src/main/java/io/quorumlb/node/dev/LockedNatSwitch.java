package io.quorumlb.node.dev;

import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.install.ClientTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.NatSwitch;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Consumer;

/** Makes the single-threaded model of a switch safe for the source NAT thread, by holding the switch's lock in each call. */
final class LockedNatSwitch implements NatSwitch, ClientTable {
    private final NatSwitch model;
    private final Object lock;

    LockedNatSwitch(NatSwitch model, Object lock) {
        this.model = model;
        this.lock = lock;
    }

    @Override
    public void onPacket(Runnable action) {
        synchronized (lock) {
            model.onPacket(action);
        }
    }

    @Override
    public Optional<IncomingFrame> poll() {
        synchronized (lock) {
            return model.poll();
        }
    }

    @Override
    public long session() {
        synchronized (lock) {
            return model.session();
        }
    }

    @Override
    public long losses() throws DatapathException {
        synchronized (lock) {
            return model.losses();
        }
    }

    @Override
    public void execute(List<? extends PacketInResponse> requests) throws DatapathException {
        synchronized (lock) {
            model.execute(requests);
        }
    }

    @Override
    public void list(int zone, Consumer<ConntrackEntry> consumer) throws DatapathException {
        synchronized (lock) {
            model.list(zone, consumer);
        }
    }

    @Override
    public List<StoredClient> list(int pool, int shard) throws DatapathException {
        synchronized (lock) {
            return model.clients().list(pool, shard);
        }
    }

    @Override
    public ClientTable clients() {
        return this;
    }

    @Override
    public void add(List<Flow> flows) throws DatapathException {
        synchronized (lock) {
            model.clients().add(flows);
        }
    }

    @Override
    public void delete(long cookie) throws DatapathException {
        synchronized (lock) {
            model.clients().delete(cookie);
        }
    }

    @Override
    public void send(Replication replication, List<ConnectionEntry> entries) throws DatapathException {
        synchronized (lock) {
            model.clients().send(replication, entries);
        }
    }

    /** The action runs on its own thread, because it waits for the source NAT thread, which may wait for the lock. */
    @Override
    public void onChange(Consumer<SortedSet<Integer>> action) {
        synchronized (lock) {
            model.clients().onChange(pools -> Thread.startVirtualThread(() -> action.accept(pools)));
        }
    }
}
