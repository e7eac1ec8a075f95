package io.quorumlb.ovs.install;

import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A switch that reports no packet and has an empty connection table, as the kernel datapath with only source NAT. */
public final class SilentSwitch implements NatSwitch, ConnectionTable {
    @Override
    public ClientTable clients() {
        return new OvsClientTable(_ -> {}, _ -> List.of());
    }

    @Override
    public void onPacket(Runnable action) {
        // No packet arrives.
    }

    @Override
    public Optional<IncomingFrame> poll() {
        return Optional.empty();
    }

    @Override
    public long session() {
        return 0;
    }

    @Override
    public long losses() {
        return 0;
    }

    @Override
    public void execute(List<? extends PacketInResponse> requests) {
        // The entries would take the switch's memory, not the controller's.
    }

    @Override
    public void list(int zone, Consumer<ConntrackEntry> consumer) {
        // The zones start empty.
    }

    @Override
    public int parts() {
        return 0;
    }

    @Override
    public List<StoredEntry> read(int part) {
        return List.of();
    }

    @Override
    public List<StoredClient> clients(int pool) {
        return List.of();
    }

    @Override
    public void receive(long tag, CopyKind kind, List<ConnectionEntry> entries) {
        delete(entries);
    }

    @Override
    public void send(Replication replication, CopyKind kind, List<ConnectionEntry> entries) {
        delete(entries);
    }

    @Override
    public void delete(List<ConnectionEntry> entries) {
        if (!entries.isEmpty()) {
            throw new UnsupportedOperationException("source NAT has no entries in the connection table");
        }
    }
}
