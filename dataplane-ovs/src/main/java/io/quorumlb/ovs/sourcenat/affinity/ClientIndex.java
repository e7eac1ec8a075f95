package io.quorumlb.ovs.sourcenat.affinity;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.install.ClientTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.affinity.ClientEntries;
import io.quorumlb.ovs.sourcenat.peer.ClientCopy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The client entries of one pool: those that the switch has listed, and those that wait to be written. The switch is the
 * store, so each listing replaces what the index knows of a shard.
 */
final class ClientIndex {
    /**
     * A client's member.
     *
     * @param recordedAt when the controller last recorded the client; empty if it has only listed it
     */
    record Entry(int member, OptionalLong recordedAt) {}

    private record Shard(Map<IpAddress, Entry> entries, long listedAt) {}

    private final int pool;
    private final List<Shard> shards = new ArrayList<>();
    private Map<IpAddress, Integer> unwritten = new LinkedHashMap<>();

    /** The shard with the oldest listing. */
    private int next;

    ClientIndex(int pool) {
        this.pool = pool;
    }

    /** Returns the time of the oldest listing; empty until every shard has one. Only then may clients be accessed. */
    OptionalLong listedAt() {
        return shards.size() < ClientEntries.SHARDS
                ? OptionalLong.empty()
                : OptionalLong.of(shards.get(next).listedAt());
    }

    /** Lists the shard with the oldest listing, and returns its clients with their members. */
    List<ClientCopy> listNext(ClientTable table, long now) throws DatapathException {
        Map<IpAddress, Entry> before = next < shards.size() ? shards.get(next).entries() : Map.of();
        Map<IpAddress, Entry> entries = new LinkedHashMap<>();
        List<ClientCopy> clients = new ArrayList<>();
        for (StoredClient stored : table.list(pool, next)) {
            IpAddress client = stored.entry().client();
            int member = stored.entry().member();
            Entry known = before.get(client);
            entries.put(
                    client,
                    known != null && known.member() == member ? known : new Entry(member, OptionalLong.empty()));
            clients.add(new ClientCopy(pool, client, member));
        }
        before.forEach((client, entry) -> {
            if (unwritten.containsKey(client)) {
                entries.put(client, entry);
                clients.add(new ClientCopy(pool, client, entry.member()));
            }
        });
        if (next < shards.size()) {
            shards.set(next, new Shard(entries, now));
        } else {
            shards.add(new Shard(entries, now));
        }
        next = (next + 1) % ClientEntries.SHARDS;
        return clients;
    }

    /** Returns a client's entry; its member is 0 if it has none. */
    Entry get(IpAddress client) {
        return shardOf(client).getOrDefault(client, new Entry(0, OptionalLong.empty()));
    }

    /** Records a client's member, to be written later. Returns false if the client is new and its shard is full. */
    boolean put(IpAddress client, int member, long now) {
        Map<IpAddress, Entry> entries = shardOf(client);
        if (entries.size() >= ClientEntries.SHARD_LIMIT && !entries.containsKey(client)) {
            return false;
        }
        entries.put(client, new Entry(member, OptionalLong.of(now)));
        unwritten.put(client, member);
        return true;
    }

    /** Returns the members of the clients that were recorded since the last call. */
    Map<IpAddress, Integer> takeUnwritten() {
        Map<IpAddress, Integer> taken = unwritten;
        unwritten = new LinkedHashMap<>();
        return taken;
    }

    private Map<IpAddress, Entry> shardOf(IpAddress client) {
        return shards.get(ClientEntries.shard(client)).entries();
    }
}
