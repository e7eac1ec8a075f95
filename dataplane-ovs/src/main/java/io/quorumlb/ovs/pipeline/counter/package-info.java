/** Derives traffic, drop and connection totals from the switch's counters. */
@NullMarked
package io.quorumlb.ovs.pipeline.counter;

import org.jspecify.annotations.NullMarked;
