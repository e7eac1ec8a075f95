package io.quorumlb.consensus.model;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The segments of a configuration, indexed by prefix. The prefixes may overlap; of several matches the lowest ID is
 * returned.
 */
final class SegmentIndex {
    private final SortedMap<IpAddress, List<Segment>> byNetworkAddress = new TreeMap<>();
    private final SortedMap<IpFamily, SortedSet<Integer>> prefixLengths = new TreeMap<>();

    SegmentIndex(IdMap<Segment> segments) {
        for (Segment segment : segments.values()) {
            for (Segment.Network network : segment.networks()) {
                IpPrefix prefix = network.prefix();
                byNetworkAddress
                        .computeIfAbsent(prefix.network(), _ -> new ArrayList<>())
                        .add(segment);
                prefixLengths
                        .computeIfAbsent(prefix.family(), _ -> new TreeSet<>())
                        .add(prefix.length());
            }
        }
    }

    /** Returns a segment that contains the address. */
    Optional<Segment> containing(IpAddress address) {
        return allContaining(address).min(Comparator.comparingInt(Segment::id));
    }

    /** Returns another segment that shares addresses with this one. */
    Optional<Segment> overlapping(Segment segment) {
        return segment.networks().stream()
                .map(Segment.Network::prefix)
                .flatMap(prefix -> Stream.concat(allContaining(prefix.network()), startingIn(prefix)))
                .filter(other -> other.id() != segment.id())
                .min(Comparator.comparingInt(Segment::id));
    }

    private Stream<Segment> allContaining(IpAddress address) {
        return prefixLengths.getOrDefault(address.family(), Collections.emptySortedSet()).stream()
                .map(length -> IpPrefix.around(address, length).network())
                .distinct()
                .flatMap(network -> byNetworkAddress.getOrDefault(network, List.of()).stream())
                .filter(segment -> segment.contains(address));
    }

    private Stream<Segment> startingIn(IpPrefix prefix) {
        // A loop, because a stream over a tail map starts by counting all of its entries.
        List<Segment> found = new ArrayList<>();
        for (var entry : byNetworkAddress.tailMap(prefix.network()).entrySet()) {
            if (!prefix.contains(entry.getKey())) {
                break;
            }
            found.addAll(entry.getValue());
        }
        return found.stream();
    }
}
