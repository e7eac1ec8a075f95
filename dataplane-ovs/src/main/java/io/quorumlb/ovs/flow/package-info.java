/** Value types for flows, flow deltas and switch snapshots. Pure. */
@NullMarked
package io.quorumlb.ovs.flow;

import org.jspecify.annotations.NullMarked;
