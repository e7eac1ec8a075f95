/** Handlers for nodes: membership, leadership, maintenance, VIP owners, status, counters and diagnostics. */
@NullMarked
package io.quorumlb.node.api.cluster;

import org.jspecify.annotations.NullMarked;
