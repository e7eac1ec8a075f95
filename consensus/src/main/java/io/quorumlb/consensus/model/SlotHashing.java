package io.quorumlb.consensus.model;

import io.quorumlb.maglev.SlotFunction;

/**
 * The switch hash function that maps TCP connections to slots.
 *
 * @param function the current function
 * @param chosen true once an operator or the cluster has chosen a function; after that only an operator can change it
 */
public record SlotHashing(SlotFunction function, boolean chosen) {
    /** The initial function, which every switch supports. */
    public static final SlotHashing INITIAL = new SlotHashing(SlotFunction.MULTIPATH, false);
}
