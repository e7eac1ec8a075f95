/** A node's knowledge of its interfaces and neighbours. */
@NullMarked
package io.quorumlb.node.core.network.state;

import org.jspecify.annotations.NullMarked;
