/** The replicated state and the state machine that applies commands to it. Pure. */
@NullMarked
package io.quorumlb.consensus.machine;

import org.jspecify.annotations.NullMarked;
