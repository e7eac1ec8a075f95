package io.quorumlb.node.core.state.network;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.TokenBucket;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The addresses that this node sends to itself: of members in its segments and of its next hops. Nothing that a stranger
 * sends adds one.
 *
 * @param model that the addresses were taken from; empty before the first time
 * @param deleted those of members that are deleted and keep their connections for a while
 * @param byKey what is known of each
 * @param questions how many questions were asked lately
 * @param nextLook when to look at all of them again
 * @param changes how often a learned MAC address was replaced by another, since the start
 * @param edition another number whenever an address is known at another MAC address than before, or no longer, or newly
 */
@RecordBuilder
public record KnownNeighbours(
        Optional<Model> model,
        SortedSet<NeighbourKey> deleted,
        SortedMap<NeighbourKey, Neighbour> byKey,
        TokenBucket questions,
        MonotonicTime nextLook,
        long changes,
        long edition)
        implements KnownNeighboursBuilder.With {
    public KnownNeighbours {
        deleted = Collections.unmodifiableSortedSet(deleted);
        byKey = Collections.unmodifiableSortedMap(byKey);
    }

    public static KnownNeighbours none(MonotonicTime now) {
        return new KnownNeighbours(Optional.empty(), new TreeSet<>(), new TreeMap<>(), new TokenBucket(now), now, 0, 0);
    }

    /** Returns the MAC address to use for an address. */
    public Optional<MacAddress> mac(String interfaceName, IpAddress address) {
        return Optional.ofNullable(byKey.get(new NeighbourKey(interfaceName, address)))
                .flatMap(Neighbour::mac);
    }

    /** Returns exactly these, taken from a configuration and from members that are deleted. */
    public KnownNeighbours at(
            Model other, SortedSet<NeighbourKey> nowDeleted, SortedMap<NeighbourKey, Neighbour> others) {
        return with().model(Optional.of(other))
                .deleted(nowDeleted)
                .byKey(others)
                .edition(edition + 1)
                .build();
    }

    /** Returns the same, which would be taken from another configuration as well. */
    public KnownNeighbours at(Model other) {
        return withModel(Optional.of(other));
    }

    /** Returns true if the addresses of another configuration are those that are here. */
    public boolean areOf(Model other) {
        return model.filter(known -> known.segments().equals(other.segments())
                        && other.members().changedSince(known.members()).stream()
                                .allMatch(id -> place(known, id).equals(place(other, id))))
                .isPresent();
    }

    /** What decides where a member is found; of a retired one nothing does. */
    private record Place(int segment, IpAddress address, Optional<MacAddress> mac) {}

    private static Optional<Place> place(Model model, int member) {
        return model.members()
                .find(member)
                .filter(it -> !it.retired())
                .map(it -> new Place(it.segmentId(), it.key().address(), it.staticMac()));
    }

    /** Returns these with the others in place of those of the same key. */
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
        return with().byKey(all).edition(same ? edition : edition + 1).build();
    }

    public KnownNeighbours changed() {
        return withChanges(changes + 1);
    }
}
