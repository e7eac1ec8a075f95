package io.quorumlb.node.core.network.state;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.memo.DerivedMap;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.TokenBucket;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The neighbours to which this node sends directly: the members in its segments and its next hops. Packets from other
 * hosts never add an entry.
 *
 * @param sources the inputs from which the addresses were taken; empty before the first
 * @param byKey the state of each neighbour
 * @param unresolved the number of neighbours that {@linkplain Neighbour#awaitsBudget await the budget}
 * @param sent the latest ARP and ND frames of all tasks
 * @param pace the rate limits of the requests
 * @param lastMove the latest change of a MAC address
 * @param nextRenewal the time at which the kernel's entries are next renewed
 * @param nextPings the time of the next round of pings
 * @param nextScan the earliest time of the next scan
 * @param due no request or evaluation is due before this time
 * @param changes the number of MAC address changes since the process started
 * @param version changes whenever a MAC address is added, changed or removed
 */
@RecordBuilder
public record KnownNeighbours(
        Optional<Sources> sources,
        SortedMap<NeighbourKey, Neighbour> byKey,
        int unresolved,
        RecentFrames sent,
        Pace pace,
        Optional<Move> lastMove,
        MonotonicTime nextRenewal,
        MonotonicTime nextPings,
        MonotonicTime nextScan,
        MonotonicTime due,
        long changes,
        long version)
        implements KnownNeighboursBuilder.With {
    /**
     * The inputs that decide which neighbours a node needs.
     *
     * @param gateways the gateways of the host's routes
     * @param deleted by pool ID, derived from the slot tables
     */
    public record Sources(
            ClusterState cluster, LocalLinks links, SortedSet<NeighbourKey> gateways, DerivedMap<Deleted> deleted) {}

    /**
     * The neighbours of a pool's deleted members.
     *
     * @param addresses those of the members that are outgoing or still have connections
     * @param special the IDs of the outgoing members that also need a router or a static MAC address
     */
    public record Deleted(SortedSet<NeighbourKey> addresses, List<Integer> special) {}

    /** The rate limits of the routine requests for routers and for other hosts, and of bulk requests. */
    public record Pace(TokenBucket routers, TokenBucket hosts, TokenBucket bulk) {}

    /**
     * A change of a MAC address.
     *
     * @param repeated true if the change before it was the same, for another IP address
     */
    public record Move(NeighbourKey key, MacAddress from, MacAddress to, MonotonicTime at, boolean repeated) {}

    public KnownNeighbours {
        byKey = Collections.unmodifiableSortedMap(byKey);
    }

    public static KnownNeighbours none(MonotonicTime now) {
        var full = new TokenBucket(now);
        return new KnownNeighbours(
                Optional.empty(),
                new TreeMap<>(),
                0,
                RecentFrames.NONE,
                new Pace(full, full, full),
                Optional.empty(),
                now,
                now,
                now,
                now,
                0,
                0);
    }

    /** Returns the MAC address to use for an address. */
    public Optional<MacAddress> mac(String interfaceName, IpAddress address) {
        return Optional.ofNullable(byKey.get(new NeighbourKey(interfaceName, address)))
                .flatMap(Neighbour::mac);
    }

    /** Returns a table with exactly these neighbours. */
    public KnownNeighbours at(Sources from, SortedMap<NeighbourKey, Neighbour> others) {
        return with().sources(Optional.of(from))
                .byKey(others)
                .unresolved(countUnresolved(others.values().stream()))
                .due(nextScan)
                .version(version + 1)
                .build();
    }

    /** Returns true if the sources need exactly the neighbours in this table. */
    public boolean covers(Sources other) {
        return sources.filter(known -> known.links.equals(other.links)
                        && known.gateways.equals(other.gateways)
                        && known.deleted.results().equals(other.deleted.results())
                        && hasSameLocations(known.cluster.model(), other.cluster.model()))
                .isPresent();
    }

    private static boolean hasSameLocations(Model before, Model now) {
        return before.segments().equals(now.segments())
                && now.pools().changedSince(before.pools()).stream()
                        .allMatch(id -> before.pools()
                                .find(id)
                                .flatMap(old -> now.pools()
                                        .find(id)
                                        .map(pool -> pool.monitor().equals(old.monitor())))
                                .orElse(true))
                && now.members().changedSince(before.members()).stream()
                        .allMatch(id -> location(before, id).equals(location(now, id)));
    }

    /** The fields that determine a member's neighbour entry. A retired member has none. */
    private record Location(int segment, IpAddress address, Optional<MacAddress> mac) {}

    private static Optional<Location> location(Model model, int member) {
        return model.members()
                .find(member)
                .filter(it -> !it.retired())
                .map(it -> new Location(it.segmentId(), it.key().address(), it.staticMac()));
    }

    /** Returns a copy in which the given entries replace those with the same key. */
    public KnownNeighbours with(SortedMap<NeighbourKey, Neighbour> others) {
        if (others.isEmpty()) {
            return this;
        }
        SortedMap<NeighbourKey, Neighbour> all = new TreeMap<>(byKey);
        all.putAll(others);
        boolean same = others.entrySet().stream()
                .allMatch(entry -> Optional.ofNullable(byKey.get(entry.getKey()))
                        .flatMap(Neighbour::mac)
                        .equals(entry.getValue().mac()));
        MonotonicTime earliest =
                others.values().stream().map(other -> other.polling().due()).reduce(due, MonotonicTime::min);
        return with().byKey(all)
                .unresolved(unresolved
                        + countUnresolved(others.values().stream())
                        - countUnresolved(others.keySet().stream().flatMap(key -> Stream.ofNullable(byKey.get(key)))))
                .due(earliest)
                .version(same ? version : version + 1)
                .build();
    }

    private static int countUnresolved(Stream<Neighbour> neighbours) {
        return (int) neighbours.filter(Neighbour::awaitsBudget).count();
    }

    public KnownNeighbours changed() {
        return withChanges(changes + 1);
    }
}
