/** Decides what a leader proposes, from the health of members on, and when it should not lead. */
@NullMarked
package io.quorumlb.node.core.leader;

import org.jspecify.annotations.NullMarked;
