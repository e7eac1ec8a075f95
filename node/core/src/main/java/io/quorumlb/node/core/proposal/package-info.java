/** The one path by which the leader's tasks propose Raft entries. */
@NullMarked
package io.quorumlb.node.core.proposal;

import org.jspecify.annotations.NullMarked;
