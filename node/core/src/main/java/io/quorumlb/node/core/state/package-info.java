/** What a node knows, as one immutable state, and what one step makes of it: the next state, and effects that the shell carries out. */
@NullMarked
package io.quorumlb.node.core.state;

import org.jspecify.annotations.NullMarked;
