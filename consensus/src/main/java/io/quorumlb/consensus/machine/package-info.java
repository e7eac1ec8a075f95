/** The state machine: dispatches each command to its handler, and applies a client write at most once. Pure. */
@NullMarked
package io.quorumlb.consensus.machine;

import org.jspecify.annotations.NullMarked;
