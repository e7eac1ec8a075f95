/** Probes members and decides whether this node is fit to receive traffic. */
@NullMarked
package io.quorumlb.node.core.health;

import org.jspecify.annotations.NullMarked;
