/** The shell around the core: the loop that owns the state, and the performer of its effects. */
@NullMarked
package io.quorumlb.node.shell;

import org.jspecify.annotations.NullMarked;
