package io.quorumlb.node.limits;

/** The rules by which the node sizes kernel limits. */
final class LimitSizes {
    /** A conntrack entry with its NAT and label extensions, rounded up. */
    private static final long CONNTRACK_ENTRY_BYTES = 512;

    private static final long CONNTRACK_MEMORY_DIVISOR = 8;
    private static final long CONNTRACK_STEP = 1 << 16;
    /** Limits the buckets, which are allocated at once and which each dump scans, even if the table is empty. */
    private static final long CONNTRACK_ENTRIES_MAX = 1 << 24;

    /** A larger table shares its buckets. They are sized once, because a resize stops all packets while it rehashes. */
    private static final long UNSHARED_BUCKETS_MAX = 1 << 20;

    private static final long ENTRIES_PER_BUCKET_MAX = 4;
    /** Bounds the memory that other software, or a flood of solicitations, can make the node grant. */
    private static final long FOREIGN_NEIGHBOURS_MAX = 1 << 14;

    /** The size of the kernel's {@code struct ipv6_mc_socklist}. */
    static final long GROUP_BYTES = 56;

    /** Enough for a group per listener at the maximum of listeners. */
    private static final long MULTICAST_BYTES_MAX = 16 << 20;

    private LimitSizes() {}

    /** Returns the conntrack entries that fill an eighth of the host's memory. */
    static long conntrackEntries(long memoryBytes) {
        long entries = memoryBytes / CONNTRACK_MEMORY_DIVISOR / CONNTRACK_ENTRY_BYTES;
        return Math.min(Math.ceilDiv(entries, CONNTRACK_STEP) * CONNTRACK_STEP, CONNTRACK_ENTRIES_MAX);
    }

    /** Returns the buckets for the entries, and more for an administrator's higher limit as far as that fits in memory. */
    static long conntrackBuckets(long memoryBytes, long entries, long limit) {
        long largest = Math.max(entries, Math.min(limit, memoryBytes / CONNTRACK_ENTRY_BYTES));
        return Math.max(Math.min(entries, UNSHARED_BUCKETS_MAX), largest / ENTRIES_PER_BUCKET_MAX);
    }

    /** Returns {@code gc_thresh2} for the node's neighbours and the table's entries; {@code gc_thresh3} is twice that. */
    static long neighboursKept(long configured, long entries) {
        return withHeadroom(Math.clamp(entries, configured, configured + FOREIGN_NEIGHBOURS_MAX));
    }

    /** Returns {@code optmem_max} for the bytes that the multicast groups take. */
    static long multicastBytes(long used) {
        return Math.min(withHeadroom(used), MULTICAST_BYTES_MAX);
    }

    /** Returns the lowest power of two that is at least twice the amount, so that limits change rarely. */
    static long withHeadroom(long used) {
        return used == 0 ? 0 : Long.highestOneBit(2 * used - 1) << 1;
    }
}
