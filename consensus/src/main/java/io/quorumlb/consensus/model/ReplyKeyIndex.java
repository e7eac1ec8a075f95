package io.quorumlb.consensus.model;

import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The reply keys of one member address, indexed by their source ports: one host may have thousands of members and port
 * ranges.
 *
 * <p>Keys are grouped by protocol and by range length, in powers of two, and sorted by their first port within a group.
 * The group's longest possible range bounds how far below a port a lookup must start.
 */
public final class ReplyKeyIndex {
    private final SortedMap<Group, SortedMap<Integer, List<Entry>>> groups =
            new TreeMap<>(Comparator.comparingInt(Group::protocol).thenComparingInt(Group::spanMax));
    private int size;

    /**
     * A group of keys.
     *
     * @param protocol IP protocol number; 0 for all protocols
     * @param spanMax upper bound of last port minus first port; 0 for single ports
     */
    private record Group(int protocol, int spanMax) {
        static Group of(ReplyKey key) {
            int span = key.ports().last() - key.ports().first();
            return new Group(
                    key.listener().traffic().transport().map(Protocol::number).orElse(0),
                    Integer.highestOneBit(span) * 2);
        }
    }

    private record Entry(int order, ReplyKey key) {}

    /** Adds a key. */
    public void add(ReplyKey key) {
        groups.computeIfAbsent(Group.of(key), _ -> new TreeMap<>())
                .computeIfAbsent(key.ports().first(), _ -> new ArrayList<>())
                .add(new Entry(size++, key));
    }

    /**
     * Returns the other keys that one packet could match together with this key, in the order in which they were added.
     */
    public List<ReplyKey> overlapping(ReplyKey key) {
        PortRange ports = key.ports();
        int protocol = Group.of(key).protocol();
        return groups.entrySet().stream()
                .filter(group -> protocol == 0
                        || group.getKey().protocol() == 0
                        || group.getKey().protocol() == protocol)
                .flatMap(
                        group -> group
                                .getValue()
                                .subMap(ports.first() - group.getKey().spanMax(), ports.last() + 1)
                                .values()
                                .stream())
                .flatMap(List::stream)
                .filter(other -> key.overlaps(other.key) && !other.key.equals(key))
                .sorted(Comparator.comparingInt(Entry::order))
                .map(Entry::key)
                .toList();
    }
}
