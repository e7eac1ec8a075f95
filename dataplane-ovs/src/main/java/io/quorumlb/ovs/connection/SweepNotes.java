package io.quorumlb.ovs.connection;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import java.util.Optional;

/**
 * The notes of one sweep of a part, one per entry: a hash table of at most 16 MiB. Losing notes is safe: entries
 * are then repeated sooner and deleted later. Only the {@link Sweep} that creates the notes adds to them.
 */
final class SweepNotes {
    /** The notes before the first sweep. */
    static final SweepNotes NONE = new SweepNotes(0);

    private static final int SLOTS_MAX = 1 << 20;

    /** The number of notes from which the table is full. */
    static final int NOTES_MAX = SLOTS_MAX / 4 * 3;

    private static final long MULTIPLIER = 0x9e37_79b9_7f4a_7c15L;

    // A note's value, from the lowest bit: phase plus one, repeats, age and remaining time. 0 marks a free slot.
    private static final int PHASE_BITS = 3;
    private static final int REPEATS_BITS = 3;
    private static final int TIME_BITS = 29;
    private static final long TIME_MAX = (1L << (TIME_BITS - 1)) - 1;
    private static final Phase[] PHASES = Phase.values();

    /** The sweep's last observation or action. */
    enum Phase {
        REPEATED,
        /** The client has closed its side, and may still be receiving. */
        CLOSING,
        /** The sweep has just held the entry, which changes its expiry time. */
        HOLDING,
        HELD,
        /** Only packets or copies that refresh the entry keep it. */
        AGEING,
        OBSOLETE,
        /** A second note on an entry, which counts the probes of its client. */
        PROBED
    }

    /**
     * The note on one entry. Times are in seconds on the sweep's clock.
     *
     * @param key the entry's {@link #key}
     * @param repeats the number of repeats so far; it is stored up to 7
     * @param since the time of the last repeat, of the last refresh, or at which the entry became obsolete
     * @param expiresAt the time at which conntrack was then going to expire the entry
     */
    record Note(long key, Phase phase, int repeats, long since, long expiresAt) {
        Note in(Phase other) {
            return new Note(key, other, repeats, since, expiresAt);
        }
    }

    private final long startedAt;

    /** Pairs of key and value, with linear probing. */
    private long[] slots = new long[2 * 4];

    private int size;

    /** Creates the empty notes of a sweep that starts at a time, in seconds. */
    SweepNotes(long startedAt) {
        this.startedAt = startedAt;
    }

    long startedAt() {
        return startedAt;
    }

    boolean isFull() {
        return size >= NOTES_MAX;
    }

    /** Stores a note, unless the table is full. Held entries have a reserve, because only their notes release them. */
    void add(Note note) {
        boolean held = note.phase() == Phase.HOLDING || note.phase() == Phase.HELD;
        if (size >= (held ? SLOTS_MAX / 16 * 15 : NOTES_MAX)) {
            return;
        }
        if (size >= slots.length / 2 / 4 * 3 && slots.length < 2 * SLOTS_MAX) {
            grow();
        }
        long value = pack(note.expiresAt()) << TIME_BITS | pack(note.since());
        value = value << REPEATS_BITS | Math.min(note.repeats(), (1 << REPEATS_BITS) - 1);
        put(note.key(), value << PHASE_BITS | code(note.phase()));
    }

    @SuppressWarnings("EnumOrdinal") // The code never leaves this table.
    private static int code(Phase phase) {
        return phase.ordinal() + 1;
    }

    Optional<Note> find(long key) {
        long value = slots[indexOf(key) + 1];
        if (value == 0) {
            return Optional.empty();
        }
        long times = value >>> (PHASE_BITS + REPEATS_BITS);
        return Optional.of(new Note(
                key,
                PHASES[(int) (value & ((1 << PHASE_BITS) - 1)) - 1],
                (int) (value >>> PHASE_BITS) & ((1 << REPEATS_BITS) - 1),
                unpack(times & ((1L << TIME_BITS) - 1)),
                unpack(times >>> TIME_BITS)));
    }

    /** Keeps times within eight years of the start. */
    private long pack(long time) {
        return Math.clamp(time - startedAt, -TIME_MAX, TIME_MAX) + TIME_MAX;
    }

    private long unpack(long packed) {
        return packed - TIME_MAX + startedAt;
    }

    private void put(long key, long value) {
        int index = indexOf(key);
        size += slots[index + 1] == 0 ? 1 : 0;
        slots[index] = key;
        slots[index + 1] = value;
    }

    /** Returns the index of the key, or of the free slot that would take it. */
    private int indexOf(long key) {
        int index = (2 * (int) (key >>> Integer.SIZE)) & (slots.length - 1);
        while (slots[index + 1] != 0 && slots[index] != key) {
            index = (index + 2) & (slots.length - 1);
        }
        return index;
    }

    private void grow() {
        long[] old = slots;
        slots = new long[2 * old.length];
        size = 0;
        for (int index = 0; index < old.length; index += 2) {
            if (old[index + 1] != 0) {
                put(old[index], old[index + 1]);
            }
        }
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
