package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.AddressRange;
import io.quorumlb.net.IpAddress;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A multiset of addresses that finds the first unused one of a range in logarithmic time. */
final class UsedAddresses {
    private final SortedMap<IpAddress, Integer> counts = new TreeMap<>();
    /** The first and last address of each maximal run of used addresses. */
    private final NavigableMap<IpAddress, IpAddress> runs = new TreeMap<>();

    void add(IpAddress address) {
        // No pool has unroutable addresses. Without them, a neighbour's computation cannot overflow.
        if (!address.routable() || counts.merge(address, 1, Integer::sum) > 1) {
            return;
        }
        IpAddress first = run(neighbour(address, -1)).map(AddressRange::first).orElse(address);
        runs.put(first, Objects.requireNonNullElse(runs.remove(neighbour(address, 1)), address));
    }

    void remove(IpAddress address) {
        if (!contains(address) || counts.merge(address, -1, Integer::sum) > 0) {
            return;
        }
        counts.remove(address);
        AddressRange run = run(address).orElseThrow();
        runs.remove(run.first());
        if (!run.first().equals(address)) {
            runs.put(run.first(), neighbour(address, -1));
        }
        if (!run.last().equals(address)) {
            runs.put(neighbour(address, 1), run.last());
        }
    }

    int count(IpAddress address) {
        return counts.getOrDefault(address, 0);
    }

    boolean contains(IpAddress address) {
        return counts.containsKey(address);
    }

    Optional<IpAddress> firstFree(AddressRange range) {
        IpAddress candidate =
                run(range.first()).map(run -> neighbour(run.last(), 1)).orElse(range.first());
        return Optional.of(candidate).filter(range::contains);
    }

    private Optional<AddressRange> run(IpAddress address) {
        return Optional.ofNullable(runs.floorEntry(address))
                .map(run -> new AddressRange(run.getKey(), run.getValue()))
                .filter(run -> run.contains(address));
    }

    private static IpAddress neighbour(IpAddress address, int distance) {
        byte[] bytes = address.bytes();
        int carry = distance;
        for (int i = bytes.length - 1; i >= 0 && carry != 0; i--) {
            int sum = Byte.toUnsignedInt(bytes[i]) + carry;
            bytes[i] = (byte) sum;
            carry = sum >> Byte.SIZE;
        }
        return IpAddress.ofBytes(bytes);
    }
}
