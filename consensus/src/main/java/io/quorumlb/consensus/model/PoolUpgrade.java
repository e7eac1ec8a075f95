package io.quorumlb.consensus.model;

import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.SlotTable;

/**
 * A pending change of a running pool's algorithm or slot count. Every node builds the new table next to the current
 * one, and the pool switches when all nodes agree.
 *
 * @param algorithm the new algorithm
 * @param slots the new slot count M
 * @param revision the configuration revision that requested the upgrade
 * @param untilMillis the time at which the upgrade is abandoned, on the replicated clock, in milliseconds since 1970
 */
public record PoolUpgrade(HashAlgoVersion algorithm, int slots, long revision, long untilMillis) {
    /** Validates the slot count. */
    public PoolUpgrade {
        SlotTable.requireSlots(slots);
    }
}
