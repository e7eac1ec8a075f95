/** Ranks the nodes by their fitness to forward, and probes the datapath of silent ones. */
@NullMarked
package io.quorumlb.node.core.ranking;

import org.jspecify.annotations.NullMarked;
