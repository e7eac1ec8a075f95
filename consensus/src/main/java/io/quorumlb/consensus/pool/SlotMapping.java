package io.quorumlb.consensus.pool;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;

/**
 * How a listener's packets are mapped to slots.
 *
 * @param pool the ID of the pool that serves the listener: its own or its fallback pool
 * @param failOpen whether the listener uses that pool's fail-open table
 * @param hash the packet fields that determine the slot
 * @param function the slot function; {@code MULTIPATH} for a listener that the cluster's choice does not affect
 */
public record SlotMapping(int pool, boolean failOpen, HashFields hash, SlotFunction function) {}
