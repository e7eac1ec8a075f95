/** Exchanges node records with peers by gossip. */
@NullMarked
package io.quorumlb.node.core.gossip;

import org.jspecify.annotations.NullMarked;
