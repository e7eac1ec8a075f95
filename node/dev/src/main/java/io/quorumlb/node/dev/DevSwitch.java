package io.quorumlb.node.dev;

import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.Datapath;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.NatSwitch;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.SimulatedSwitch;
import io.quorumlb.simulated.ovs.SimulatedTrace;
import io.quorumlb.simulated.ovs.Verdict;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;

/** A node's simulated switch. Thread-safe. It survives {@link #close}, like a real switch survives its controller. */
final class DevSwitch implements Datapath {
    private final SimulatedSwitch model;

    /**
     * Creates a switch without ports.
     *
     * @param sent receives the frames that the controller sends; called with the switch's lock held
     */
    DevSwitch(Consumer<Verdict.Departure> sent) {
        model = new SimulatedSwitch(
                new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK), List.of(), System::nanoTime, sent);
    }

    /** Forwards a packet that stands for a burst. */
    synchronized Verdict forward(Packet packet, Burst burst) {
        return model.forward(packet, burst.packets(), burst.packetBytes());
    }

    /** Frees the expired conntrack entries. */
    synchronized void removeExpired() {
        model.conntrack().removeExpired();
    }

    /** Returns the interface for the source NAT thread of a new controller. */
    synchronized NatSwitch openSourceNat() {
        model.resetSourceNat();
        return new LockedNatSwitch(model.sourceNat(), this);
    }

    /** Adds a port. */
    synchronized void add(SwitchPort port) {
        model.port(port);
    }

    /** Restarts the switch without flows, as after a host failure. */
    synchronized void restart() {
        model.restart();
    }

    /** Disconnects the controller. The switch keeps forwarding. */
    synchronized void disconnect() {
        model.disconnect();
    }

    /** Reconnects the controller. */
    synchronized void reconnect() {
        model.reconnect();
    }

    /**
     * Returns the path of a client's packet.
     *
     * @throws DatapathException if the switch is disconnected
     */
    synchronized PacketPath trace(SwitchIntent intent, Tuple tuple) throws DatapathException {
        if (!connected()) {
            throw new DatapathException(DatapathException.Outcome.UNREACHABLE, "the switch does not respond");
        }
        return SimulatedTrace.of(model, intent, tuple);
    }

    @Override
    public synchronized SwitchSnapshot readBack() throws DatapathException {
        return model.readBack();
    }

    @Override
    public synchronized SwitchSnapshot readBack(SortedSet<Integer> pools) throws DatapathException {
        return model.readBack(pools);
    }

    @Override
    public synchronized void install(FlowDelta delta) throws DatapathException {
        model.install(delta);
    }

    @Override
    public synchronized Fingerprint fingerprint(MacAddress source, MacAddress destination) throws DatapathException {
        return model.fingerprint(source, destination);
    }

    @Override
    public synchronized void writeLease(LeaseUpdate update) {
        model.writeLease(update);
    }

    @Override
    public synchronized void packetOut(int port, byte[] frame) throws DatapathException {
        model.packetOut(port, frame);
    }

    @Override
    public ConnectionTable connections() {
        return new LockedTable();
    }

    /** The model's connection table, guarded by the switch's lock. */
    private final class LockedTable implements ConnectionTable {
        @Override
        public int parts() throws DatapathException {
            synchronized (DevSwitch.this) {
                return model.connections().parts();
            }
        }

        @Override
        public List<StoredEntry> read(int part) throws DatapathException {
            synchronized (DevSwitch.this) {
                return model.connections().read(part);
            }
        }

        @Override
        public List<StoredClient> clients(int pool) throws DatapathException {
            synchronized (DevSwitch.this) {
                return model.connections().clients(pool);
            }
        }

        @Override
        public void receive(long tag, CopyKind kind, List<ConnectionEntry> entries) throws DatapathException {
            synchronized (DevSwitch.this) {
                model.connections().receive(tag, kind, entries);
            }
        }

        @Override
        public void send(Replication replication, CopyKind kind, List<ConnectionEntry> entries)
                throws DatapathException {
            synchronized (DevSwitch.this) {
                model.connections().send(replication, kind, entries);
            }
        }

        @Override
        public void delete(List<ConnectionEntry> entries) throws DatapathException {
            synchronized (DevSwitch.this) {
                model.connections().delete(entries);
            }
        }
    }

    @Override
    public synchronized boolean connected() {
        return model.connected();
    }

    @Override
    public synchronized long flowModsSent() {
        return model.flowModsSent();
    }

    @Override
    public void close() {
        // The simulated switch has no connection to close.
    }
}
