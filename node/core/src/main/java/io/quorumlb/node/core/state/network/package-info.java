/** A node's knowledge of the networks to which it is attached. */
@NullMarked
package io.quorumlb.node.core.state.network;

import org.jspecify.annotations.NullMarked;
