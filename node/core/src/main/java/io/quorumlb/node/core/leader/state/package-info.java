/** The planning history and the leader's pending proposals. */
@NullMarked
package io.quorumlb.node.core.leader.state;

import org.jspecify.annotations.NullMarked;
