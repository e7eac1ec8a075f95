package io.quorumlb.ovs.connection;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What the sweep remembers about the entries of one part, in about 50 bytes per entry. Losing the notes is safe: entries are
 * then repeated sooner and deleted later.
 */
public final class SweepNotes {
    /** The notes before the first sweep. */
    public static final SweepNotes NONE = new SweepNotes(List.of());

    private static final long MULTIPLIER = 0x9e37_79b9_7f4a_7c15L;

    /** The sweep's last observation or action. */
    enum Phase {
        REPEATED,
        /** The client has closed its side, and may still be receiving. */
        CLOSING,
        /** Only packets or copies that refresh the entry keep it. */
        AGEING,
        OBSOLETE
    }

    /**
     * The note on one entry. Times are in seconds on the sweep's clock.
     *
     * @param key the entry's {@link #key}
     * @param repeats the number of repeats so far
     * @param since the time of the last repeat, of the last refresh, or at which the entry became obsolete
     * @param expiresAt the time at which conntrack was then going to expire the entry
     */
    record Note(long key, Phase phase, int repeats, long since, long expiresAt) {}

    private final long[] keys;
    private final List<Note> notes;

    SweepNotes(List<Note> unsorted) {
        notes = unsorted.stream().sorted(Comparator.comparingLong(Note::key)).toList();
        keys = notes.stream().mapToLong(Note::key).toArray();
    }

    Optional<Note> find(long key) {
        int index = Arrays.binarySearch(keys, key);
        return index < 0 ? Optional.empty() : Optional.of(notes.get(index));
    }

    /** Returns a hash of all that a copy carries, so an entry that changes its member is a new one. */
    static long key(ConnectionEntry entry) {
        long hash = mix(mix(entry.protocol().number(), entry.client()), entry.vip());
        hash = mix(hash, (long) entry.clientPort() << 48 | (long) entry.vipPort() << 32 | entry.member());
        return mix(mix(hash, entry.labelHigh()), entry.labelLow());
    }

    private static long mix(long hash, IpAddress address) {
        return switch (address) {
            case Ipv4Address(int bits) -> mix(hash, bits);
            case Ipv6Address(long high, long low) -> mix(mix(hash, high), low);
        };
    }

    private static long mix(long hash, long value) {
        long scrambled = hash * MULTIPLIER;
        long product = (scrambled ^ (scrambled >>> 32) ^ value) * MULTIPLIER;
        return product ^ (product >>> 29);
    }
}
