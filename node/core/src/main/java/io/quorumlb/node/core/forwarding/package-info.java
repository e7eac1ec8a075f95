/** Computes the desired switch state and decides which routes are announced. */
@NullMarked
package io.quorumlb.node.core.forwarding;

import org.jspecify.annotations.NullMarked;
