/** Decides the leader's proposals, from member health to membership, and when the leader steps down. */
@NullMarked
package io.quorumlb.node.core.leader;

import org.jspecify.annotations.NullMarked;
