/** The desired and observed state of a node's routes. */
@NullMarked
package io.quorumlb.node.core.forwarding.state;

import org.jspecify.annotations.NullMarked;
