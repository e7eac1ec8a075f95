/** Probes members, and finds out whether this node should be sent traffic. */
@NullMarked
package io.quorumlb.node.core.health;

import org.jspecify.annotations.NullMarked;
