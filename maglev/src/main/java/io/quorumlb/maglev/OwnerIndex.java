package io.quorumlb.maglev;

import java.util.Arrays;

/** Numbers owner IDs from 0 in order of first appearance. An open-addressing hash table of primitives. */
final class OwnerIndex {
    private static final int SPREAD = 0x9e37_79b9;
    private static final int SIZE_MIN = 16;

    private int[] ids;
    private int[] buckets;
    private int size;

    /** Creates an index sized for this many IDs; it grows as needed. */
    OwnerIndex(int expected) {
        int capacity = Integer.highestOneBit(Math.max(SIZE_MIN, expected)) * 2;
        this.ids = new int[capacity];
        this.buckets = new int[2 * capacity];
    }

    /** Returns the number of IDs. */
    int size() {
        return size;
    }

    /** Returns the ID with a number. */
    int id(int number) {
        return ids[number];
    }

    /** Returns the number of an ID, -1 if it has none. */
    int find(int id) {
        return buckets[bucketOf(id)] - 1;
    }

    /** Returns the number of an ID, assigning the next one if necessary. */
    int number(int id) {
        int bucket = bucketOf(id);
        if (buckets[bucket] == 0) {
            if (size == ids.length) {
                grow();
                bucket = bucketOf(id);
            }
            ids[size] = id;
            buckets[bucket] = ++size;
        }
        return buckets[bucket] - 1;
    }

    private int bucketOf(int id) {
        int bucket = (id * SPREAD) >>> Integer.numberOfLeadingZeros(buckets.length - 1);
        while (buckets[bucket] != 0 && ids[buckets[bucket] - 1] != id) {
            bucket = (bucket + 1) & (buckets.length - 1);
        }
        return bucket;
    }

    private void grow() {
        ids = Arrays.copyOf(ids, 2 * ids.length);
        buckets = new int[2 * ids.length];
        for (int number = 0; number < size; number++) {
            buckets[bucketOf(ids[number])] = number + 1;
        }
    }
}
