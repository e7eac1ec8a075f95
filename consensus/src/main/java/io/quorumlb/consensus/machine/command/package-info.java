/** The commands in the Raft log and their outcomes. Pure. */
@NullMarked
package io.quorumlb.consensus.machine.command;

import org.jspecify.annotations.NullMarked;
