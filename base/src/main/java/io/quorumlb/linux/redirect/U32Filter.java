package io.quorumlb.linux.redirect;

import java.util.List;
import java.util.Optional;

/**
 * One node of the u32 classifier (tc-u32(8)). Two filters are equal if they treat all frames alike.
 *
 * @param chain the classifier instance that it belongs to
 * @param position its table and bucket, as in a u32 handle; in the chain's root table, its rank, from 1
 * @param keys the conditions, all of which must hold
 * @param inputDevice the interface on which the frame must have arrived; empty for any
 * @param jump the hash table in which the search continues
 * @param action the action on a match; without an action or a jump, the frame passes
 */
record U32Filter(
        Chain chain, int position, List<Match> keys, String inputDevice, Optional<Jump> jump, Optional<Mirred> action) {
    static final int TABLE_SHIFT = 20;
    static final int BUCKET_SHIFT = 12;
    static final int BUCKETS = 256;

    U32Filter {
        keys = List.copyOf(keys);
    }

    /** The two hooks of the clsact qdisc. */
    enum Hook {
        INGRESS,
        EGRESS
    }

    /**
     * A classifier instance.
     *
     * @param preference its rank among the hook's classifiers; lower ones run first
     * @param protocol the EtherType that it sees, or ETH_P_ALL
     */
    record Chain(Hook hook, int preference, int protocol) {}

    /** A condition on the 32 bits at a byte offset from the network header. */
    record Match(int offset, int value, int mask) {}

    /** A jump to the bucket that the low byte of the 32 bits at the offset selects. */
    record Jump(int table, int hashOffset) {}

    /**
     * The mirred action (tc-mirred(8)).
     *
     * @param device the index of the target interface
     * @param hook whether the target receives or sends the frame
     * @param copy true to pass a copy, and let the original continue to later filters
     */
    record Mirred(int device, Hook hook, boolean copy) {}

    /** Returns this filter without its action. */
    U32Filter selector() {
        return new U32Filter(chain, position, keys, inputDevice, jump, Optional.empty());
    }

    /** Returns the hash table that holds this filter; 0 for the root table. */
    int table() {
        return position >>> TABLE_SHIFT;
    }
}
