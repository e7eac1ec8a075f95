/** A node's view of the Raft log. */
@NullMarked
package io.quorumlb.node.core.raft.state;

import org.jspecify.annotations.NullMarked;
