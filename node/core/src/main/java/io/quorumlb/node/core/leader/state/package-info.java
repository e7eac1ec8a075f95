/** The planning history and the state of the leader's other tasks. */
@NullMarked
package io.quorumlb.node.core.leader.state;

import org.jspecify.annotations.NullMarked;
