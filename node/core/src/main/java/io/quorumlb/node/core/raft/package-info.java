/** Follows the Raft log, advances the replicated clock, and compares the committed state with the other nodes. */
@NullMarked
package io.quorumlb.node.core.raft;

import org.jspecify.annotations.NullMarked;
