/** The versioned records that nodes gossip, and the messages that carry them. */
@NullMarked
package io.quorumlb.node.core.gossip.state;

import org.jspecify.annotations.NullMarked;
