/** Decides what the switch should do, and which routes are announced. */
@NullMarked
package io.quorumlb.node.core.forwarding;

import org.jspecify.annotations.NullMarked;
