package io.quorumlb.ovs.sourcenat.count;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.ovs.hash.Tuple;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjIntConsumer;

/**
 * Counts connections by group. It remembers each one in eight bytes, so that repeated reports change nothing and a listing
 * can remove those that have expired. Two requests with the same 41-bit hash count as one.
 */
final class ConnectionLedger {
    /** The connections that are counted together. */
    record Group(int member, int listener, IpAddress source) {}

    /** A slot holds the hash, the number of the group's counter, and the parity of the listing that has last seen it. */
    private static final int HASH_SHIFT = 23;

    private static final int COUNTERS_MAX = (1 << (HASH_SHIFT - 1)) - 1;
    private static final long HASH = -1L << HASH_SHIFT;
    private static final int SLOTS_MIN = 1 << 8;

    /** 64 MB, for six million connections. Further ones are not counted. */
    private static final int SLOTS_MAX = 1 << 23;

    private static final class Counter {
        private final int number;
        private Group group;
        private int connections;

        Counter(int number, Group group) {
            this.number = number;
            this.group = group;
        }
    }

    private final long seed;
    private final Map<Group, Counter> byGroup = new HashMap<>();

    /** The counter with number n is at n - 1, because an empty slot is 0. */
    private final List<Counter> counters = new ArrayList<>();

    private final ArrayDeque<Counter> unused = new ArrayDeque<>();
    private long[] slots = new long[SLOTS_MIN];
    private int size;
    private int parity;
    private int unconfirmed;
    private long version;

    /** Creates an empty ledger. The seed keeps clients from choosing ports that collide. */
    ConnectionLedger(long seed) {
        this.seed = seed;
    }

    /** Returns a number that changes with the counts. */
    long version() {
        return version;
    }

    /** Passes on each group that has connections, with their number, in no order. */
    void forEach(ObjIntConsumer<Group> consumer) {
        byGroup.forEach((group, counter) -> consumer.accept(group, counter.connections));
    }

    Optional<Group> groupOf(Tuple request) {
        long slot = slots[find(hash(request))];
        return slot == 0 ? Optional.empty() : Optional.of(counter(slot).group);
    }

    /** Adds a connection or moves it to another group. It survives the running listing. */
    void put(Tuple request, Group group) {
        long hash = hash(request);
        int index = find(hash);
        long slot = slots[index];
        if (slot != 0 && counter(slot).group.equals(group)) {
            unconfirmed -= (slot & 1) == parity ? 0 : 1;
            slots[index] = (slot & ~1L) | parity;
            return;
        }
        if (slot != 0) {
            removeAt(index);
        }
        if (isCrowded(size + 1, slots.length) && slots.length < SLOTS_MAX) {
            rebuild(2 * slots.length);
        }
        if (!isCrowded(size + 1, slots.length) && byGroup.size() < COUNTERS_MAX) {
            Counter counter = byGroup.computeIfAbsent(group, this::newCounter);
            counter.connections++;
            slots[find(hash)] = hash | (long) counter.number << 1 | parity;
            size++;
            version++;
        }
    }

    void remove(Tuple request) {
        int index = find(hash(request));
        if (slots[index] != 0) {
            removeAt(index);
        }
    }

    /** Starts a listing, which must {@link #put} every connection again. */
    void startListing() {
        parity ^= 1;
        unconfirmed = size;
    }

    /** Removes the connections that were not put since the start of the listing. */
    void finishListing() {
        for (int index = 0; unconfirmed > 0; ) {
            if (slots[index] != 0 && (slots[index] & 1) != parity) {
                removeAt(index);
            } else {
                index = next(index);
            }
        }
        if (slots.length > SLOTS_MIN && size < slots.length / 8) {
            rebuild(Math.max(SLOTS_MIN, 4 * Integer.highestOneBit(size)));
        }
    }

    private static boolean isCrowded(int entries, int capacity) {
        return entries > capacity / 4 * 3;
    }

    private Counter newCounter(Group group) {
        if (unused.isEmpty()) {
            counters.add(new Counter(counters.size() + 1, group));
            return counters.getLast();
        }
        Counter counter = unused.pop();
        counter.group = group;
        return counter;
    }

    private Counter counter(long slot) {
        return counters.get((int) ((slot & ~HASH) >>> 1) - 1);
    }

    /** Returns the index of a hash, or that of the empty slot where it belongs. */
    private int find(long hash) {
        int index = preferredIndex(hash);
        while (slots[index] != 0 && (slots[index] & HASH) != hash) {
            index = next(index);
        }
        return index;
    }

    private int preferredIndex(long slot) {
        return (int) (slot >>> HASH_SHIFT) & (slots.length - 1);
    }

    private int next(int index) {
        return (index + 1) & (slots.length - 1);
    }

    /** Linear probing needs no tombstone if the following entries close the gap. */
    private void removeAt(int index) {
        Counter counter = counter(slots[index]);
        if (--counter.connections == 0) {
            byGroup.remove(counter.group);
            unused.push(counter);
        }
        unconfirmed -= (slots[index] & 1) == parity ? 0 : 1;
        size--;
        version++;
        int mask = slots.length - 1;
        int gap = index;
        for (int at = next(gap); slots[at] != 0; at = next(at)) {
            if (((at - preferredIndex(slots[at])) & mask) >= ((at - gap) & mask)) {
                slots[gap] = slots[at];
                gap = at;
            }
        }
        slots[gap] = 0;
    }

    private void rebuild(int capacity) {
        long[] old = slots;
        slots = new long[capacity];
        for (long slot : old) {
            if (slot != 0) {
                slots[find(slot & HASH)] = slot;
            }
        }
    }

    private long hash(Tuple tuple) {
        long ports = (long) tuple.protocol() << 32 | (long) tuple.sourcePort() << 16 | tuple.destinationPort();
        return mix(mix(mix(seed ^ ports), tuple.source()), tuple.destination()) & HASH;
    }

    private static long mix(long hash, IpAddress address) {
        return switch (address) {
            case Ipv4Address(int bits) -> mix(hash ^ bits);
            case Ipv6Address(long high, long low) -> mix(mix(hash ^ high) ^ low);
        };
    }

    /** The finalizer of SplitMix64. */
    private static long mix(long value) {
        long first = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        long second = (first ^ (first >>> 27)) * 0x94d049bb133111ebL;
        return second ^ (second >>> 31);
    }
}
