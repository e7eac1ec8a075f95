/** The replicated state and the differences between two states. Pure. */
@NullMarked
package io.quorumlb.consensus.machine.state;

import org.jspecify.annotations.NullMarked;
