package io.quorumlb.ovs.install;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyFrame;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.affinity.ClientEntries;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The connection table of an Open vSwitch bridge. It changes entries with OpenFlow requests in small batches.
 */
final class OvsConnectionTable implements ConnectionTable {
    /** The userspace datapath forwards between two batches, and a flow change waits for one batch at most. */
    private static final int BATCH_SIZE = 32;

    /** Each batch may wait for a flow change, so small ones would keep a node out of traffic while its flows change. */
    private static final int RESTORE_BATCH_SIZE = 256;

    /** A pool whose first shard has at most this many clients is small enough for one dump. */
    private static final int SMALL_SHARD = 16;

    /** Limits the copies to 5,000 per second, which take a seventh of a core at each receiver. No peer confirms them. */
    private static final Duration SEND_INTERVAL = Duration.ofSeconds(BATCH_SIZE).dividedBy(5_000);

    private static final MacAddress NO_ADDRESS = new MacAddress(0);
    private static final List<Action> THROUGH_TABLES = List.of(new Action.Resubmit(0));
    private static final List<Action> TO_CLIENT = List.of(new Action.Resubmit(PipelineTable.RETURN_EGRESS.id()));

    /** Executes requests on the datapath's OpenFlow connection, and waits for a barrier reply. */
    @FunctionalInterface
    interface Requests {
        void execute(List<? extends PacketInResponse> batch) throws DatapathException;
    }

    private final ConntrackReader reader;
    private final ConntrackZones zones;
    private final Requests requests;
    private final OvsClientTable clientTable;

    OvsConnectionTable(ConntrackReader reader, ConntrackZones zones, Requests requests, OvsClientTable clientTable) {
        this.reader = reader;
        this.zones = zones;
        // A transfer is interrupted when a newer one replaces it.
        this.requests = batch -> ShieldedCall.run(() -> {
            requests.execute(batch);
            return batch;
        });
        this.clientTable = clientTable;
    }

    @Override
    public int parts() throws DatapathException {
        return zones.table(reader.datapath()).size();
    }

    @Override
    public List<StoredEntry> read(int part) throws DatapathException {
        List<StoredEntry> entries = new ArrayList<>();
        stream(part, entries::addAll);
        return entries;
    }

    @Override
    public <E extends Exception> void stream(int part, BatchConsumer<StoredEntry, E> consumer)
            throws DatapathException, E {
        reader.stream(zones.table(reader.datapath()).get(part), consumer);
    }

    @Override
    public List<StoredClient> clients(int pool) throws DatapathException {
        List<StoredClient> clients = new ArrayList<>();
        for (int shard = 0; shard < ClientEntries.SHARDS; shard++) {
            long start = System.nanoTime();
            clients.addAll(clientTable.list(pool, shard));
            if (clients.size() <= SMALL_SHARD) {
                return clientTable.list(pool);
            }
            pause(Duration.ofNanos(System.nanoTime() - start));
        }
        return clients;
    }

    @Override
    public void receive(long tag, CopyKind kind, List<ConnectionEntry> entries) throws DatapathException {
        execute(
                entries,
                RESTORE_BATCH_SIZE,
                Duration.ZERO,
                entry -> Stream.of(new OutgoingFrame(
                        new CopyFrame(tag, kind, entry).bytes(NO_ADDRESS, NO_ADDRESS), THROUGH_TABLES)));
        if (kind == CopyKind.CLIENT) {
            clientTable.announce(
                    entries.stream().map(ConnectionEntry::pool).collect(Collectors.toCollection(TreeSet::new)));
        }
    }

    @Override
    public void send(Replication replication, CopyKind kind, List<ConnectionEntry> entries) throws DatapathException {
        if (!replication.receivers().isEmpty()) {
            execute(entries, BATCH_SIZE, SEND_INTERVAL, entry -> frames(replication, kind, entry));
        }
    }

    /** Returns the packet-outs that copy an entry to every receiver. */
    static Stream<PacketInResponse> frames(Replication replication, CopyKind kind, ConnectionEntry entry) {
        return replication.receivers().stream()
                .map(peer -> new OutgoingFrame(
                        new CopyFrame(replication.tag(), kind, entry).bytes(peer.local(), peer.remote()),
                        peer.output()));
    }

    /** With SYN, the segment passes stateful firewalls although it is outside the window. */
    @Override
    public void probe(List<ConnectionEntry> entries) throws DatapathException {
        execute(
                entries,
                BATCH_SIZE,
                SEND_INTERVAL,
                entry -> Stream.of(new OutgoingFrame(
                        new TransportFrame(
                                        NO_ADDRESS,
                                        NO_ADDRESS,
                                        entry.vip(),
                                        entry.client(),
                                        Protocol.TCP.number(),
                                        entry.vipPort(),
                                        entry.clientPort())
                                .bytes(TcpHeader.SYN | TcpHeader.ACK),
                        TO_CLIENT)));
    }

    @Override
    public void delete(List<ConnectionEntry> entries) throws DatapathException {
        if (entries.isEmpty()) {
            return;
        }
        List<Integer> table = zones.table(reader.datapath());
        // The switch takes port 0 and the unspecified address for wildcards. Such an entry is left to its timeout.
        execute(
                entries,
                BATCH_SIZE,
                Duration.ZERO,
                entry -> entry.clientPort() == 0 || entry.vipPort() == 0 || isUnspecified(entry.client())
                        ? Stream.empty()
                        : Stream.of(new PacketInResponse.FlushConnection(
                                table.get(entry.part(table.size())),
                                entry.client(),
                                entry.vip(),
                                entry.protocol().number(),
                                entry.clientPort(),
                                entry.vipPort())));
    }

    private static boolean isUnspecified(IpAddress address) {
        byte[] bytes = address.bytes();
        return Arrays.equals(bytes, new byte[bytes.length]);
    }

    /** Pauses after each batch for as long as the batch took, and until the interval has passed. */
    private void execute(
            List<ConnectionEntry> entries,
            int batchSize,
            Duration interval,
            Function<ConnectionEntry, Stream<PacketInResponse>> toRequests)
            throws DatapathException {
        for (int first = 0; first < entries.size(); first += batchSize) {
            long start = System.nanoTime();
            requests.execute(entries.subList(first, Math.min(entries.size(), first + batchSize)).stream()
                    .flatMap(toRequests)
                    .toList());
            if (first + batchSize < entries.size()) {
                long took = System.nanoTime() - start;
                pause(Duration.ofNanos(Math.max(took, interval.toNanos() - took)));
            }
        }
    }

    private static void pause(Duration duration) throws DatapathException {
        try {
            Thread.sleep(duration);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new DatapathException(
                    DatapathException.Outcome.UNKNOWN, "interrupted between two batches of connections", interrupted);
        }
    }
}
