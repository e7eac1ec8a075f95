/** Exchanges records with the other nodes. */
@NullMarked
package io.quorumlb.node.core.gossip;

import org.jspecify.annotations.NullMarked;
